<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="kpatch" version="0.4.0">
  <version>1.1</version>
  <longdesc lang="en">
Loads kernel live patches (kpatch) on the nodes of the cluster, one node at a time.

If a live patch for the running kernel is available and not loaded yet, the agent puts the node in standby,
loads and checks the patch, ends the standby and waits until all resources are active again. Then the next
node follows. If something fails, the rollout halts on all nodes until you fix the cause and run
&quot;pcmk-kpatch resume&quot;.

Create the resource as a clone, so that it runs on every node:

    pcs resource create kpatch ocf:pcmk:kpatch clone

This does not change anything yet. To see beforehand what would happen, run &quot;pcmk-kpatch check&quot;,
&quot;pcmk-kpatch plan&quot; and &quot;pcmk-kpatch rehearse&quot;. Then allow the rollout with &quot;pcmk-kpatch resume&quot;, and follow
it with &quot;pcmk-kpatch status&quot;. pcmk-kpatch(8) describes all commands.

The most useful parameters are listed first. Most clusters need no others.
  </longdesc>
  <shortdesc lang="en">Loads kernel live patches on all nodes, one at a time</shortdesc>
  <parameters>
    <parameter name="patch" unique="0" required="0">
      <longdesc lang="en">The live patch to load. &quot;installed&quot;: the newest live patch for the running kernel in /usr/lib/kpatch/KERNEL and /var/lib/kpatch/KERNEL. &quot;package&quot;: the newest kpatch-patch package for the running kernel that dnf offers. It is downloaded first, and installed without its scriptlets when the node is drained. Or the absolute path of a module, for example /srv/patches/%k/fix.ko; %k stands for the release of the running kernel, %% for a percent sign.</longdesc>
      <shortdesc lang="en">live patch to load</shortdesc>
      <content type="string" default="installed"/>
    </parameter>
    <parameter name="window" unique="0" required="0">
      <longdesc lang="en">The time windows in which a run may start, for example &quot;Sat,Sun 22:00-04:00; Mon..Fri 01:30-03:00&quot;, &quot;daily 22:00-02:00&quot; or &quot;last Sun 02:00-05:00&quot;. A window may continue after midnight. A run only starts if the node can be back in service within the window, estimated from the last successful run on that node. Empty: at any time.</longdesc>
      <shortdesc lang="en">time windows in which a run may start</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="reboot_window" unique="0" required="0">
      <longdesc lang="en">The time windows for all runs in which a node leaves the cluster, for example &quot;second Sat 22:00-04:00&quot;. A rollback or a repair never waits for them, and an undo only waits for window. If the following window is over a week away, an update only begins if all nodes are likely to fit into this one. Empty: the same as window.</longdesc>
      <shortdesc lang="en">time windows for updates and reboots</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="soak" unique="0" required="0">
      <longdesc lang="en">How long a patched node is checked before it returns to service. It is unhealthy if the kernel logs a warning or an oops, a part of the cluster software fails, corosync is not scheduled in time, or health_check fails; see rollback. The next node also waits at least that long while the services run with the patch for the first time; see probation. 0: check once. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">how long a patched node is checked before it returns to service</shortdesc>
      <content type="string" default="60s"/>
    </parameter>
    <parameter name="health_check" unique="0" required="0">
      <longdesc lang="en">The absolute path of your own program that checks the node&apos;s health. It runs before the patch is loaded and in each check afterwards, until the run ends. Exit code 0 means healthy. Any other exit code, or no result within 60 seconds, means unhealthy. Its last line is only shown on its node. Empty: no such program.</longdesc>
      <shortdesc lang="en">your own program that checks a node&apos;s health</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="rollback" unique="0" required="0">
      <longdesc lang="en">What happens to a node that is unhealthy after the patch was loaded. &quot;none&quot;: the node is parked: it stays drained until you act. &quot;reboot&quot;: the node reboots and returns to service without the patch. In both cases the rollout halts.</longdesc>
      <shortdesc lang="en">what happens to a node that is unhealthy after the load</shortdesc>
      <content type="string" default="none"/>
    </parameter>
    <parameter name="allow_stranded" unique="0" required="0">
      <longdesc lang="en">The ids of the resources, groups or clones that may stay stopped while their node is in standby, separated by commas, for example &quot;report,mail&quot;; &quot;*&quot; stands for all. If crm_simulate predicts that another resource cannot run on any other node, the node is not drained. Empty: none.</longdesc>
      <shortdesc lang="en">resources that may stay stopped while their node is in standby</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="notify" unique="0" required="0">
      <longdesc lang="en">The absolute path of your own program that is called for each event, such as a patched node or a halted rollout; pcmk-kpatch(8) lists the events. It runs in its own systemd unit and is killed after 30 seconds. The rollout does not wait for it and ignores its result. The environment variables PCMK_KPATCH_EVENT, PCMK_KPATCH_NODE, PCMK_KPATCH_WHY and PCMK_KPATCH_WHEN say what happened, where, why and when. If the event belongs to a run, PCMK_KPATCH_RUN, PCMK_KPATCH_PHASE, PCMK_KPATCH_VERDICT and PCMK_KPATCH_PATCH describe it. If an administrator caused it, PCMK_KPATCH_BY has the name. Empty: no such program.</longdesc>
      <shortdesc lang="en">your own program that is called for each event</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="reboot" unique="0" required="0">
      <longdesc lang="en">Whether a node is rebooted if the kernel that it starts next is newer than the running one. &quot;yes&quot;: the node is put in standby and rebooted, loads the live patch for the new kernel, and returns to service if it is healthy. As with live patches, this is done one node at a time, within window. First install the same kernel on all nodes. &quot;needed&quot;: the same, but only if &quot;pcmk-kpatch status&quot; says that the reboot cannot wait. &quot;no&quot;: never; you reboot the nodes yourself.</longdesc>
      <shortdesc lang="en">whether a node is rebooted into a newer kernel</shortdesc>
      <content type="string" default="no"/>
    </parameter>
    <parameter name="blackout" unique="0" required="0">
      <longdesc lang="en">The days on which no run may start, even within a window, for example &quot;2026-12-24..2027-01-02, 2026-11-27&quot;. A date without a year applies every year: &quot;12-24..12-26&quot;. Empty: none.</longdesc>
      <shortdesc lang="en">days on which no run may start</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="timezone" unique="0" required="0">
      <longdesc lang="en">The time zone of the windows and of blackout, for example Europe/Berlin. Daylight saving time counts. Empty: the time zone of each node.</longdesc>
      <shortdesc lang="en">time zone of the windows and of blackout</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="order" unique="0" required="0">
      <longdesc lang="en">The nodes that are patched first: their names separated by commas, for example &quot;node3,node1&quot;. All other nodes follow in the order that interrupts services as rarely as possible, which crm_simulate predicts. If the next node does not start within a minute, another one may. Empty: none.</longdesc>
      <shortdesc lang="en">nodes that are patched first</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="pause" unique="0" required="0">
      <longdesc lang="en">How long a patched node is checked after its resources are active again. Only then can the next node start, and only then is the patch set up to load at boot. The checks are those of soak; if one fails, the rollout halts. The pause may continue after the end of the window. 0: no pause. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">how long a patched node is checked with its resources before the next node starts</shortdesc>
      <content type="string" default="0"/>
    </parameter>
    <parameter name="persist" unique="0" required="0">
      <longdesc lang="en">Whether the patch is loaded at boot from then on. &quot;auto&quot;: it is copied to /var/lib/kpatch, and kpatch.service or pcmk-kpatch-restore.service loads it from there. &quot;no&quot;: never; after a reboot a new run loads the patch again.</longdesc>
      <shortdesc lang="en">whether the patch is loaded at boot</shortdesc>
      <content type="string" default="auto"/>
    </parameter>
    <parameter name="drain" unique="0" required="0">
      <longdesc lang="en">How a node is drained before the patch is loaded. &quot;standby&quot;: the node is put in standby, so its resources stop or move to other nodes. &quot;none&quot;: the resources stay active on the node. If the kernel crashes or hangs while it loads the patch, they are interrupted.</longdesc>
      <shortdesc lang="en">how a node is drained before the patch is loaded</shortdesc>
      <content type="string" default="standby"/>
    </parameter>
    <parameter name="loader" unique="0" required="0">
      <longdesc lang="en">How the patch is loaded. &quot;kpatch&quot;: with the kpatch command, which reverses a patch transition that takes longer than about 75 seconds. &quot;kernel&quot;: with insmod, so that only transition_timeout limits the transition. &quot;auto&quot;: kpatch if it is installed, otherwise kernel.</longdesc>
      <shortdesc lang="en">how the patch is loaded</shortdesc>
      <content type="string" default="auto"/>
    </parameter>
    <parameter name="gates" unique="0" required="0">
      <longdesc lang="en">How single checks (gates) react, for example &quot;fencing.disabled=warn, drain.failcount=refuse&quot;. refuse: no run starts. warn: the problem is reported and the run starts. off: the problem is ignored. You can set dlm.drain, drain.blocked, drain.failcount, drain.interleave, drain.leftover-constraint, drain.orphaned, drain.unmanaged, drain.volume-held, drain.volume-unknown, fencing.device-failed, fencing.disabled, fencing.last-failed, fencing.no-device, fencing.recent, fencing.unknown, fleet.kernel-drift, fleet.oldest-alone, fleet.package-drift, fleet.patch-drift, fleet.version-drift, hana.no-register, hana.scale-out, hana.takeover, kernel.next-without-patches, kernel.patch-unsupported, kernel.support-unknown, kernel.unsupported, pgsql.lock-file, reboot.again, reboot.changed, reboot.cluster-blocked, reboot.cluster-disabled, reboot.kernel-incomplete, reboot.loader, reboot.managed, reboot.modules-missing, reboot.modules-needed, reboot.modules-unknown, reboot.mount, reboot.new-kernel, reboot.no-rollback, reboot.no-way-back, reboot.other-kernel, reboot.passphrase, reboot.qdevice-disabled, reboot.shutdown-lock, reboot.twice, reboot.unit-enabled, reboot.unknown, reboot.wait-for-all, reboot.without-patch, replica.needed, replica.stale, replica.unchecked, service.failing, survivable.capacity, survivable.quorum, survivable.stranded, survivable.unknown. All other gates always refuse. With drain=standby, drain.blocked, drain.orphaned and drain.unmanaged always refuse too, because such a node never becomes empty. Before a planned reboot, fleet.oldest-alone, survivable.quorum and survivable.unknown always refuse too.</longdesc>
      <shortdesc lang="en">how single checks (gates) react: refuse, warn or off</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="gate_command" unique="0" required="0">
      <longdesc lang="en">The absolute path of your own program that decides whether a run may start on the node. It is called after all other checks passed and before anything is changed. Exit code 0 allows the run. Any other exit code, a signal, or no result within 60 seconds refuses it, and the node tries again after retry_delay. Its last line is only shown on its node. If a patch is due, &quot;pcmk-kpatch plan&quot; calls it too, so it must not change anything. The environment variables PCMK_KPATCH_NODE, PCMK_KPATCH_KERNEL, PCMK_KPATCH_PATCH and PCMK_KPATCH_BUILD describe the run; in a rehearsal the last two are empty. Empty: no such program.</longdesc>
      <shortdesc lang="en">your own program that decides whether a run may start</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="hook" unique="0" required="0">
      <longdesc lang="en">The absolute path of your own program that is called four times in each run and rehearsal, with the argument before-drain, drained, before-return and after-return. It may change things, and a call may come twice. If the first call was made, the last one comes too. A call is killed after drain_timeout, or if a service needs the drained node. Any exit code but 0 halts the rollout. Its last line is only shown on its node. PCMK_KPATCH_NODE, PCMK_KPATCH_RUN, PCMK_KPATCH_TASK, PCMK_KPATCH_PATCH and PCMK_KPATCH_VERDICT describe the run. Programs for PostgreSQL and apt are in /usr/share/pcmk-kpatch/hooks. Empty: no such program.</longdesc>
      <shortdesc lang="en">your own program that acts before and after a drain</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="approved" unique="0" required="0">
      <longdesc lang="en">The absolute path of a file that &quot;pcmk-kpatch approve&quot; has printed on your test cluster. It must be the same on all nodes. This cluster then installs and loads exactly that: the live patch, and with a reboot the kernel and the packages. It never downgrades a package, and never loads a patch that the file rejects. Empty: the newest patch is loaded.</longdesc>
      <shortdesc lang="en">file that says what is installed and loaded</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="min_age" unique="0" required="0">
      <longdesc lang="en">How long a patch waits after a node has first seen it, for example 7d. With approved: how long the test cluster must have run what the file says. The newest one that is old enough is taken. &quot;pcmk-kpatch expedite&quot; skips the wait. 0: no wait. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">how old a patch or an approved file must be</shortdesc>
      <content type="string" default="0"/>
    </parameter>
    <parameter name="drain_timeout" unique="0" required="0">
      <longdesc lang="en">How long it may take until no resource is active on the node, not counting live migrations. If it takes longer, the node returns to service without the patch and tries again after retry_delay. The third such drain without a load halts the rollout. If you do not set it, it is the sum of the timeouts of the cluster&apos;s operations for that, but at least the default. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">time limit for draining a node</shortdesc>
      <content type="string" default="10min"/>
    </parameter>
    <parameter name="transition_timeout" unique="0" required="0">
      <longdesc lang="en">How long the kernel may take to switch all tasks to the patched code. If it takes longer, the patch is removed again and the rollout halts. The kpatch command has its own limit of about 75 seconds; see loader. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">time limit for the kernel&apos;s patch transition</shortdesc>
      <content type="string" default="60s"/>
    </parameter>
    <parameter name="confirm_timeout" unique="0" required="0">
      <longdesc lang="en">How long it may take, after the node left standby, until all resources that were active before are active again. This includes shared storage (GFS2, OCFS2, shared LVM). If it takes longer, the rollout halts. If you do not set it, it is the sum of the timeouts of the cluster&apos;s operations for that, but at least the default. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">time limit until all resources are active again</shortdesc>
      <content type="string" default="10min"/>
    </parameter>
    <parameter name="probation" unique="0" required="0">
      <longdesc lang="en">How long the services run on a changed node before the next one gets the change, if that node can wait in service. An update shortens this, down to soak, to finish in its window. If a node crashes within that time after its run, or in that trial, its patch is quarantined: no node loads it again, also not at boot, until you run &quot;pcmk-kpatch quarantine --clear&quot;. A normal shutdown or reboot ends the probation. 0: the trial takes soak, and only a crash during the run counts. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">how long a change is tried, and a crash is blamed on the patch</shortdesc>
      <content type="string" default="10min"/>
    </parameter>
    <parameter name="retry_delay" unique="0" required="0">
      <longdesc lang="en">How long a node waits before it tries again after a run that left the kernel unchanged: a check refused the run, or the drain took too long. The delay doubles with each attempt, up to 24 hours. If a check refused the run, it only grows to four times this value, or to 5 minutes if that is longer. After a success, and when the patch or a parameter changes, it is this value again. Write a time such as 90s, 10min or 1h30min.</longdesc>
      <shortdesc lang="en">delay before a node tries again</shortdesc>
      <content type="string" default="15min"/>
    </parameter>
    <parameter name="fence_quiet" unique="0" required="0">
      <longdesc lang="en">Deprecated. With any value, no run starts for 10 minutes after a fence, unless gates has fencing.recent=off.</longdesc>
      <shortdesc lang="en">Deprecated: has no effect</shortdesc>
      <content type="string" default="10min"/>
    </parameter>
    <parameter name="max_failures" unique="0" required="0">
      <longdesc lang="en">Deprecated. With any value, the first failed load halts the rollout.</longdesc>
      <shortdesc lang="en">Deprecated: has no effect</shortdesc>
      <content type="string" default="0"/>
    </parameter>
    <parameter name="max_skew" unique="0" required="0">
      <longdesc lang="en">Deprecated. With any value, nodes with different software are reported after 7 days.</longdesc>
      <shortdesc lang="en">Deprecated: has no effect</shortdesc>
      <content type="string" default="0"/>
    </parameter>
    <parameter name="quarantine_scope" unique="0" required="0">
      <longdesc lang="en">Deprecated. With any value, no node loads a patch that crashed one of them.</longdesc>
      <shortdesc lang="en">Deprecated: has no effect</shortdesc>
      <content type="string" default="cluster"/>
    </parameter>
    <parameter name="write_probe" unique="0" required="0">
      <longdesc lang="en">Deprecated. With any value, no file is written to shared file systems; health_check can do that.</longdesc>
      <shortdesc lang="en">Deprecated: has no effect</shortdesc>
      <content type="string" default="false"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="60s"/>
    <action name="monitor" timeout="60s" interval="30s" depth="0"/>
    <action name="meta-data" timeout="30s"/>
    <action name="validate-all" timeout="30s"/>
  </actions>
</resource-agent>
