using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>A script answers for systemctl, because no systemd runs here. test_hook.py has a real one.</summary>
internal sealed class DependentUnitsTests
{
    private const string Systemctl = """
        [ $1 = show ] || { echo "$*" >>/run/calls; exit; }
        for unit; do
            case $unit in show | -*) continue ;; esac
            state=active can=yes load=loaded
            case $unit in
                corosync.service)
                    echo RequiredBy=pacemaker.service dlm.service idle.service old.service
                    echo ConsistsOf=sbd.service ;;
                dlm.service) printf '%s\n' 'BoundBy="mnt-a\\x2db.mount" corosync.service' ;;
                idle.service) state=inactive ;;
                sbd.service) can=no ;;
                old.service) [ ! -e /run/calls ] || load=not-found ;;
            esac
            [ ! -e /run/calls ] || state=inactive
            printf '%s\n' "Id=$unit" ActiveState=$state LoadState=$load CanStart=$can ''
        done | sed '$d'
        """;

    private const string Start = "start --no-block pacemaker.service corosync.service";

    [Test]
    public void what_stopped_with_the_cluster_is_started_with_it_once() => MountNamespace.Run(() =>
    {
        Paths.Prepare();
        Shell.WriteProgram("/usr/sbin/systemctl", Systemctl);

        // The worker repeats this until the cluster has stopped, and may be restarted meanwhile.
        new ClusterSoftware().BlockAndStop();
        new ClusterSoftware().BlockAndStop();
        new ClusterSoftware().UnblockAndStart();
        new ClusterSoftware().UnblockAndStart();

        Assert.That(
            File.ReadAllLines("/run/calls")[2..], Is.EqualTo([$@"{Start} dlm.service mnt-a\x2db.mount", Start]));
    }, "/usr/sbin", "/var/lib");
}
