namespace PcmkKpatch.Core.Checks;

/// <summary>What the resources of a cluster are on a node: services, mounts, devices and containers.</summary>
public static class ManagedItems
{
    // The agents of Pacemaker and resource-agents that start a daemon: the services and programs that start the same
    // one. Others, such as rsyslog, docker and iscsi, need the service of their name, or run beside it.
    private static readonly Dictionary<string, string> s_services = new(StringComparer.OrdinalIgnoreCase)
    {
        ["apache"] = "httpd apache2 apachectl apache2ctl",
        ["pgsql"] = "postgresql postgres postmaster pg_ctl pg_ctlcluster",
        ["pgsqlms"] = "postgresql postgres postmaster pg_ctl pg_ctlcluster",
        ["mysql"] = "mysql mysqld mysqld_safe mariadb mariadbd",
        ["mariadb"] = "mysql mysqld mysqld_safe mariadb mariadbd",
        ["galera"] = "mysql mysqld mysqld_safe mariadb mariadbd",
        ["garbd"] = "garb garbd",
        ["redis"] = "redis redis-server valkey valkey-server",
        ["rabbitmq-cluster"] = "rabbitmq-server",
        ["rabbitmq-server-ha"] = "rabbitmq-server",
        ["oracle"] = "oracle oracle-rdbms dbora dbstart",
        ["db2"] = "db2 db2start",
        ["fci"] = "mssql-server",
        ["nfsserver"] = "nfs-server",
        ["controld"] = "dlm dlm_controld",
        ["named"] = "named named-chroot",
        ["dhcpd"] = "dhcpd isc-dhcp-server",
        ["rsyncd"] = "rsync rsyncd",
        ["zabbixserver"] = "zabbix-server zabbix_server",
        // This one has the name of our own agent.
        ["kpatch"] = "",
    };

    private static readonly string[] s_ofSameName =
    [
        "asterisk", "conntrackd", "corosync-qnetd", "ctdb", "dovecot", "jboss", "jira", "kamailio", "ldirectord",
        "lvmlockd", "minio", "mysql-proxy", "nagios", "nginx", "pgagent", "postfix", "pound", "proftpd", "pure-ftpd",
        "slapd", "squid", "tomcat", "varnish", "vsftpd",
    ];

    /// <summary>What these resources manage. What runs inside of a bundle is not on the node.</summary>
    public static IReadOnlyList<ManagedItem> Find(IEnumerable<ResourceView> resources, ClusterConfig config) =>
    [
        .. from resource in resources.DistinctBy(resource => resource.Id)
           let parameters = config.ResourceParameters.GetValueOrDefault(resource.Id, [])
               .Where(pair => pair.Value.Length > 0).ToLookup(pair => pair.Key, pair => pair.Value)
           from item in FindOf(resource, parameters)
           select new ManagedItem(resource.Id, item.Kind, item.Name),
    ];

    private static IEnumerable<(ManagedKind Kind, string Name)> FindOf(
        ResourceView resource, ILookup<string, string> parameters)
    {
        var (standard, rest) = resource.Agent.Split(':', 2) is [var first, var second] ? (first, second) : ("", "");
        if (resource.Bundle is not null)
            return [(ManagedKind.Container, resource.Id)];
        return standard switch
        {
            // Pacemaker also looks for a systemd unit if the class is "service". systemd makes one for each LSB script.
            "systemd" or "service" or "lsb" =>
                [(resource.IsClone ? ManagedKind.ClonedUnit : ManagedKind.Unit, rest), (ManagedKind.Container, rest)],
            "ocf" =>
            [
                .. FindServices(rest, parameters).Select(name => (ManagedKind.Service, name)),
                .. FindStorage(rest.Split(':')[^1], parameters, resource.IsClone),
                .. parameters.SelectMany(values => values).Append(resource.Id)
                    .Select(word => (ManagedKind.Container, word)),
            ],
            _ => [],
        };
    }

    private static string[] FindServices(string agent, ILookup<string, string> parameters)
    {
        var names = agent.Split(':', StringSplitOptions.RemoveEmptyEntries);
        var type = names[^1];
        if (s_services.TryGetValue(type, out var services))
            return services.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        // With a folder of its own, it runs beside the one that delivers the node's mail.
        if (type == "postfix" && parameters["config_dir"].Any(folder => folder.TrimEnd('/') != "/etc/postfix"))
            return [];
        // Other vendors name an agent like its service, for example ocf:linbit:drbd.
        var isOfSameName = names[0] is not ("heartbeat" or "pacemaker")
            || s_ofSameName.Contains(type, StringComparer.OrdinalIgnoreCase);
        return isOfSameName ? [type] : [];
    }

    private static IEnumerable<(ManagedKind, string)> FindStorage(
        string type, ILookup<string, string> parameters, bool isClone)
    {
        IEnumerable<(ManagedKind, string)> Each(ManagedKind kind, string parameter) =>
            parameters[parameter].Select(value => (kind, value));
        return type switch
        {
            "Filesystem" => FindFileSystem(parameters),
            "nfsserver" when parameters.Contains("nfs_shared_infodir") => [(ManagedKind.BindPoint, "/var/lib/nfs")],
            "LVM-activate" => Each(ManagedKind.VolumeGroup, "vgname"),
            "LVM" => Each(ManagedKind.VolumeGroup, "volgrpname"),
            "Raid1" => Each(ManagedKind.Device, "raiddev"),
            "mdraid" => Each(ManagedKind.Device, "md_dev"),
            "crypt" => parameters["encrypted_dev"].Select(device =>
                (ManagedKind.Device, device.StartsWith('/') ? device : $"UUID={device}")),
            "VirtualDomain" => Each(ManagedKind.Machine, "config"),
            // A clone only watches a disk, or uses it on all nodes.
            _ => isClone ? [] : FindNamed(parameters),
        };
    }

    // Any other folder, such as that of a replicated database, may well be on a disk that the boot mounts.
    private static IEnumerable<(ManagedKind, string)> FindNamed(ILookup<string, string> parameters) =>
        from parameter in parameters
        from word in parameter.SelectMany(value => value.Split([' ', ',', ';']))
        let isDevice = word.Split('/', '=') is ["", "dev", _, ..] or ["UUID" or "LABEL", _, ..]
        where isDevice || (word.StartsWith('/') && parameter.Key.Contains("mount", StringComparison.OrdinalIgnoreCase))
        select (isDevice ? ManagedKind.UsedDevice : ManagedKind.MountPoint, word);

    private static IEnumerable<(ManagedKind, string)> FindFileSystem(ILookup<string, string> parameters)
    {
        var isBind = parameters["options"].Any(options => options.Split(',').Any(word => word is "bind" or "rbind"));
        // Options may follow, as in "safe,xargs".
        var kills = parameters["force_unmount"]
            .All(value => value.Split(',').Any(word => word is "safe" or "move" || CibBoolean.IsTrue(word)));
        foreach (var folder in parameters["directory"])
        {
            yield return (isBind ? ManagedKind.BindPoint : ManagedKind.MountPoint, folder);
            if (!kills)
                yield return (ManagedKind.PointWithoutKill, folder);
        }

        foreach (var device in isBind ? [] : parameters["device"])
            yield return (ManagedKind.Device, ToTag(device));
    }

    // The agent also takes the options of mount(8).
    private static string ToTag(string device)
    {
        (string Option, string Tag)[] options =
            [("--uuid", "UUID"), ("--label", "LABEL"), ("-U", "UUID"), ("-L", "LABEL")];
        return options.Where(one => device.StartsWith(one.Option, StringComparison.Ordinal))
            .Select(one => $"{one.Tag}={device[one.Option.Length..].TrimStart(' ', '=')}").FirstOrDefault(device);
    }
}
