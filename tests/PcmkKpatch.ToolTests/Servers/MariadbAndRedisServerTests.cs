using System.Net;
using System.Net.Sockets;
using PcmkKpatch.Databases;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Pacemaker.DatabaseToolsTests;

namespace PcmkKpatch.ToolTests.Servers;

/// <summary>Real servers, in the tree "databases". Server N of MariaDB has the address 127.0.0.N.</summary>
[Category("Server")]
internal sealed class MariadbAndRedisServerTests
{
    private const int Port = 3341;

    [Test]
    public void a_replica_is_behind_until_it_has_the_position_of_its_primary()
    {
        using var folder = new TempFolder();
        using var link = new Link();
        string Sql(int server, string statements) => Run(folder, $"mysql -NS {server}.sock -e \"{statements}\"");
        var tool = new MysqlClient("db", Of(
            ("socket", folder.At("1.sock")), ("replication_port", $"{Port}"), ("replication_user", "copy"),
            ("replication_passwd", "a secret")));
        string Ask() => string.Join(' ', tool.Ask([Views.Node("127.0.0.2"), Views.Node("127.0.0.3")]));
        try
        {
            Run(folder, StartMariadb(1) + StartMariadb(2));
            Assert.That(Ask(), Is.EqualTo("Behind Unknown"), "one does not replicate, and the other does not answer");
            Sql(2, $"change master to master_host='127.0.0.1', master_port={link.Port}, master_user='copy', "
                + "master_password='a secret'; start slave");
            Sql(1, "create database shop; create table shop.entries (number int); flush logs");
            Assert.That(Ask, Is.EqualTo("CaughtUp Unknown").After(60_000, 100));

            link.IsStalled = true;
            Sql(1, "insert into shop.entries values (1)");

            Assert.That(Run(folder, "mysql -S 2.sock -Ee 'show slave status'"), Does.Contain("Behind_Master: 0"));
            Assert.That(Ask(), Is.EqualTo("Behind Unknown"));
            link.IsStalled = false;
            Assert.That(Ask, Is.EqualTo("CaughtUp Unknown").After(60_000, 100));
        }
        finally
        {
            Run(folder, "for socket in 2.sock 1.sock; do mysqladmin -S $socket shutdown; done");
        }
    }

    [TestCase("", 0)]
    [TestCase("min-replicas-to-write 1", 1)]
    [TestCase("min-slaves-to-write 2\nrename-command CONFIG \"\"", 2)]
    public void redis_says_how_many_replicas_a_write_needs(string settings, int count)
    {
        using var folder = new TempFolder();
        var config = folder.At("redis.conf");
        File.WriteAllText(config, $"port 0\nunixsocket redis.sock\nrequirepass secret\n{settings}\n");
        var tool = new RedisCli(Of(("rundir", folder.Path), ("config", config)));
        const string Client = "REDISCLI_AUTH=secret redis-cli -s redis.sock";
        Run(folder, $"redis-server {config} >log 2>&1 & until {Client} ping; do kill -0 $!; sleep 0.1; done");
        try
        {
            Assert.That(tool.ReadCommitRule(isPrimary: true).Count, Is.EqualTo(count));
            Assert.That(tool.Ask([Views.Node("elm")]), Is.EqualTo((ReplicaState[])[ReplicaState.Behind]));
            Run(folder, $"{Client} config set min-replicas-to-write 3");
            Assert.That(tool.ReadCommitRule(isPrimary: true).Count, Is.EqualTo(count == 2 ? 2 : 3));
        }
        finally
        {
            Run(folder, $"{Client} shutdown nosave");
        }
    }

    private static string StartMariadb(int id) => $"""
        options="--no-defaults --datadir=$PWD/{id} --user=root --innodb-log-file-size=4M"
        mariadb-install-db $options --skip-test-db --skip-name-resolve --force >{id}.log
        mariadbd $options --socket=$PWD/{id}.sock --bind-address=127.0.0.{id} --port={Port} --server-id={id} \
            --log-bin=bin --skip-name-resolve >{id}.log 2>&1 &
        until mysqladmin -S {id}.sock ping; do kill -0 $!; sleep 0.1; done
        mysql -S {id}.sock -e "set sql_log_bin = 0; grant all on *.* to copy@'%' identified by 'a secret'"

        """;

    private static string Run(TempFolder folder, string script)
    {
        var answer = Shell.Script($"set -e; cd \"$1\"\n{script}", folder.Path);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }

    /// <summary>The network between a replica and server 1. If it stalls, the connection stays.</summary>
    private sealed class Link : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

        public Link()
        {
            _listener.Start();
            _ = Task.Run(Serve);
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public bool IsStalled { get; set; }

        public void Dispose() => _listener.Dispose();

        private async Task Serve()
        {
            using var replica = await _listener.AcceptTcpClientAsync();
            using var primary = new TcpClient("127.0.0.1", MariadbAndRedisServerTests.Port);
            _ = replica.GetStream().CopyToAsync(primary.GetStream());
            var buffer = new byte[4096];
            while (await primary.GetStream().ReadAsync(buffer) is > 0 and var count)
            {
                while (IsStalled)
                    await Task.Delay(10);
                await replica.GetStream().WriteAsync(buffer.AsMemory(0, count));
            }
        }
    }
}
