<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="24" num_updates="2" cib-last-written="Mon Jan  4 18:40:46 2027" update-origin="node1" update-client="crm_attribute" update-user="root" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="120s"/>
        <nvpair id="cib-bootstrap-options-cluster-delay" name="cluster-delay" value="120s"/>
        <nvpair id="cib-bootstrap-options-load-threshold" name="load-threshold" value="10000%"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="pcmk-kpatch">
        <nvpair id="pcmk-kpatch-token" name="pcmk-kpatch-token" value="free"/>
        <nvpair id="pcmk-kpatch-history-node1" name="pcmk-kpatch-history-node1" value="history v1 node=node1 run=dca992caf0e5 verdict=patched began=2027-01-04T18:39:47Z ended=2027-01-04T18:40:00Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=d7641efe74896a6caf459fc370a79906bce64b51 kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= tries=0 phases=gate/0.0,standby/1.9,drain/3.5,load/4.4,verify/7.0,soak/7.0,unstandby/9.1,confirm/9.6,persist/10.1,release/10.9 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force moved=fencing/node2,mail/node2 stopped= back= evidence="/>
        <nvpair id="pcmk-kpatch-history-node2" name="pcmk-kpatch-history-node2" value="history v1 node=node2 run=d01ca80f0fa7 verdict=patched began=2027-01-04T18:40:00Z ended=2027-01-04T18:40:11Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=d7641efe74896a6caf459fc370a79906bce64b51 kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= tries=0 phases=gate/0.0,standby/1.3,drain/3.9,load/4.9,verify/7.4,soak/7.4,unstandby/9.5,confirm/9.8,persist/10.3,release/11.2 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force moved=address/node1,db/node1,fencing/node1,mail/node1,web/node1 stopped= back= evidence="/>
        <nvpair id="pcmk-kpatch-kpatch-hold" name="kpatch-hold" value="hold node= until=2027-01-07T18:41:00Z by=root why=a%20100%25%20audit%2C%20%22quoted%22"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-kpatch-hold" name="kpatch-hold" value="hold node=node2 until= by=root why=firmware"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fencing" class="stonith" type="fence_lab">
        <instance_attributes id="fencing-attributes">
          <nvpair id="fencing-host-list" name="pcmk_host_list" value="node1 node2"/>
          <nvpair id="fencing-host-check" name="pcmk_host_check" value="static-list"/>
        </instance_attributes>
        <operations>
          <op id="fencing-monitor" name="monitor" interval="120s" timeout="90s"/>
          <op id="fencing-start" name="start" interval="0s" timeout="90s"/>
        </operations>
      </primitive>
      <primitive id="db" class="ocf" type="Dummy" provider="pacemaker">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="db-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="db-migrate_to-interval-0s"/>
          <op name="monitor" interval="30s" timeout="90s" id="db-monitor-interval-30s"/>
          <op name="reload" interval="0s" timeout="20s" id="db-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="db-reload-agent-interval-0s"/>
          <op name="start" timeout="90s" interval="0s" id="db-start-interval-0s"/>
          <op name="stop" timeout="90s" interval="0s" id="db-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="mail" class="ocf" type="Dummy" provider="pacemaker">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="mail-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="mail-migrate_to-interval-0s"/>
          <op name="monitor" interval="30s" timeout="90s" id="mail-monitor-interval-30s"/>
          <op name="reload" interval="0s" timeout="20s" id="mail-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="mail-reload-agent-interval-0s"/>
          <op name="start" timeout="90s" interval="0s" id="mail-start-interval-0s"/>
          <op name="stop" timeout="90s" interval="0s" id="mail-stop-interval-0s"/>
        </operations>
      </primitive>
      <group id="site">
        <primitive id="address" class="ocf" type="Dummy" provider="pacemaker">
          <operations>
            <op name="migrate_from" interval="0s" timeout="20s" id="address-migrate_from-interval-0s"/>
            <op name="migrate_to" interval="0s" timeout="20s" id="address-migrate_to-interval-0s"/>
            <op name="monitor" interval="30s" timeout="90s" id="address-monitor-interval-30s"/>
            <op name="reload" interval="0s" timeout="20s" id="address-reload-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="20s" id="address-reload-agent-interval-0s"/>
            <op name="start" timeout="90s" interval="0s" id="address-start-interval-0s"/>
            <op name="stop" timeout="90s" interval="0s" id="address-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="web" class="ocf" type="Dummy" provider="pacemaker">
          <operations>
            <op name="migrate_from" interval="0s" timeout="20s" id="web-migrate_from-interval-0s"/>
            <op name="migrate_to" interval="0s" timeout="20s" id="web-migrate_to-interval-0s"/>
            <op name="monitor" interval="30s" timeout="90s" id="web-monitor-interval-30s"/>
            <op name="reload" interval="0s" timeout="20s" id="web-reload-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="20s" id="web-reload-agent-interval-0s"/>
            <op name="start" timeout="90s" interval="0s" id="web-start-interval-0s"/>
            <op name="stop" timeout="90s" interval="0s" id="web-stop-interval-0s"/>
          </operations>
        </primitive>
      </group>
      <clone id="logger-clone">
        <primitive id="logger" class="ocf" type="Dummy" provider="pacemaker">
          <operations>
            <op name="migrate_from" interval="0s" timeout="20s" id="logger-migrate_from-interval-0s"/>
            <op name="migrate_to" interval="0s" timeout="20s" id="logger-migrate_to-interval-0s"/>
            <op name="monitor" interval="30s" timeout="90s" id="logger-monitor-interval-30s"/>
            <op name="reload" interval="0s" timeout="20s" id="logger-reload-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="20s" id="logger-reload-agent-interval-0s"/>
            <op name="start" timeout="90s" interval="0s" id="logger-start-interval-0s"/>
            <op name="stop" timeout="90s" interval="0s" id="logger-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="logger-clone-meta_attributes">
          <nvpair id="logger-clone-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <clone id="store-clone">
        <primitive id="store" class="ocf" type="Stateful" provider="pacemaker">
          <operations>
            <op name="demote" timeout="90s" interval="0s" id="store-demote-interval-0s"/>
            <op name="monitor" interval="30s" timeout="90s" role="Promoted" id="store-monitor-interval-30s"/>
            <op name="monitor" interval="31s" timeout="90s" role="Unpromoted" id="store-monitor-interval-31s"/>
            <op name="notify" interval="0s" timeout="5s" id="store-notify-interval-0s"/>
            <op name="promote" timeout="90s" interval="0s" id="store-promote-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="10s" id="store-reload-agent-interval-0s"/>
            <op name="start" timeout="90s" interval="0s" id="store-start-interval-0s"/>
            <op name="stop" timeout="90s" interval="0s" id="store-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="store-clone-meta_attributes">
          <nvpair id="store-clone-meta_attributes-interleave" name="interleave" value="true"/>
          <nvpair id="store-clone-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
      <clone id="kpatch-clone">
        <primitive id="kpatch" class="ocf" type="kpatch" provider="pcmk">
          <instance_attributes id="kpatch-instance_attributes">
            <nvpair id="kpatch-instance_attributes-gates" name="gates" value="fencing.recent=off"/>
            <nvpair id="kpatch-instance_attributes-order" name="order" value="node1,node2"/>
            <nvpair id="kpatch-instance_attributes-probation" name="probation" value="1h"/>
            <nvpair id="kpatch-instance_attributes-retry_delay" name="retry_delay" value="1h"/>
            <nvpair id="kpatch-instance_attributes-soak" name="soak" value="30min"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="5s" timeout="60s" id="kpatch-monitor-interval-5s"/>
            <op name="start" interval="0s" timeout="60s" id="kpatch-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="60s" id="kpatch-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="kpatch-clone-meta_attributes">
          <nvpair id="kpatch-clone-meta_attributes-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
    </resources>
    <constraints/>
    <rsc_defaults>
      <meta_attributes id="lab-defaults">
        <nvpair id="lab-defaults-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="lab-operations">
        <nvpair id="lab-operations-timeout" name="timeout" value="90s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencing" type="fence_lab" class="stonith">
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;12:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="79" rc-code="0" op-status="0" interval="0" last-rc-change="1799088030" exec-time="0" queue-time="0" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:29:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:29:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="67" rc-code="0" op-status="0" interval="120000" last-rc-change="1799088004" exec-time="208" queue-time="0" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;15:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="81" rc-code="0" op-status="0" interval="0" last-rc-change="1799088030" exec-time="212" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="70" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088004" exec-time="68" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;18:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="83" rc-code="0" op-status="0" interval="0" last-rc-change="1799088030" exec-time="186" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;11:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="71" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088004" exec-time="127" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="24:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;24:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="85" rc-code="0" op-status="0" interval="0" last-rc-change="1799088030" exec-time="211" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:31:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;17:31:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="75" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088005" exec-time="51" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;13:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="89" rc-code="0" op-status="0" interval="0" last-rc-change="1799088031" exec-time="167" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;13:30:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="73" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088004" exec-time="51" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;25:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="95" rc-code="0" op-status="0" interval="0" last-rc-change="1799088033" exec-time="63" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;26:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="98" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088033" exec-time="105" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="35:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;35:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="97" rc-code="0" op-status="0" interval="0" last-rc-change="1799088033" exec-time="266" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:32:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:8;32:32:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="77" rc-code="8" op-status="0" interval="30000" last-rc-change="1799088005" exec-time="52" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
            <lrm_rsc_op id="store_monitor_31000" operation_key="store_monitor_31000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="35:65:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;35:65:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="100" rc-code="0" op-status="0" interval="31000" last-rc-change="1799088033" exec-time="45" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="kpatch" type="kpatch" class="ocf" provider="pcmk">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="46:73:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;46:73:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="103" rc-code="0" op-status="0" interval="0" last-rc-change="1799088043" exec-time="624" queue-time="0" op-digest="1af5404d907c22bd8b48f9611c4b68c6"/>
            <lrm_rsc_op id="kpatch_monitor_5000" operation_key="kpatch_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;48:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="104" rc-code="0" op-status="0" interval="5000" last-rc-change="1799088044" exec-time="39" queue-time="0" op-digest="bdc504739cb05a33ff09a9adac454583"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-store" name="master-store" value="5"/>
          <nvpair id="status-1-kpatch-rehearsed" name="kpatch-rehearsed" value="c4c15135f2b7 rehearsed drain=1.4 home=0.6 moved=address/node2,db/node2,fencing/node2,mail/node2,web/node2 stopped= back= why=it%20went%20as%20a%20run%20would%2C%20and%20nothing%20was%20loaded warnings="/>
          <nvpair id="status-1-kpatch-kernel" name="kpatch-kernel" value="5.14.0-362.8.1.el9_3.x86_64"/>
          <nvpair id="status-1-kpatch-patch" name="kpatch-patch" value="kpatch_5_14_0_362_8_1_1_1"/>
          <nvpair id="status-1-kpatch-version" name="kpatch-version" value="pacemaker 2.1.5 corosync 3.1.7"/>
          <nvpair id="status-1-kpatch-since" name="kpatch-since" value="kernel=2027-01-04T18:39:41Z patch=2027-01-04T18:39:54Z version=2027-01-04T18:39:41Z"/>
          <nvpair id="status-1-kpatch-product" name="kpatch-product" value="0.1.0"/>
          <nvpair id="status-1-kpatch-state" name="kpatch-state" value="idle"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencing" type="fence_lab" class="stonith">
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;13:58:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="92" rc-code="0" op-status="0" interval="0" last-rc-change="1799088031" exec-time="153" queue-time="0" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="93" rc-code="0" op-status="0" interval="120000" last-rc-change="1799088031" exec-time="199" queue-time="0" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;9:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="95" rc-code="0" op-status="0" interval="0" last-rc-change="1799088031" exec-time="84" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="96" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088031" exec-time="78" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;11:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="94" rc-code="0" op-status="0" interval="0" last-rc-change="1799088031" exec-time="113" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;11:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="97" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088031" exec-time="103" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;12:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="98" rc-code="0" op-status="0" interval="0" last-rc-change="1799088031" exec-time="63" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;14:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="99" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="56" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;15:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="101" rc-code="0" op-status="0" interval="0" last-rc-change="1799088032" exec-time="82" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:62:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;17:62:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="102" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="59" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:50:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;25:50:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="85" rc-code="0" op-status="0" interval="0" last-rc-change="1799088025" exec-time="51" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="27:51:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;27:51:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="88" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088025" exec-time="80" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="29:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;29:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="100" rc-code="0" op-status="0" interval="0" last-rc-change="1799088032" exec-time="165" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:62:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:8;32:62:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="103" rc-code="8" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="66" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="kpatch" type="kpatch" class="ocf" provider="pcmk">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:73:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;48:73:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="106" rc-code="0" op-status="0" interval="0" last-rc-change="1799088043" exec-time="579" queue-time="0" op-digest="1af5404d907c22bd8b48f9611c4b68c6"/>
            <lrm_rsc_op id="kpatch_monitor_5000" operation_key="kpatch_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;51:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="107" rc-code="0" op-status="0" interval="5000" last-rc-change="1799088044" exec-time="35" queue-time="0" op-digest="bdc504739cb05a33ff09a9adac454583"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-store" name="master-store" value="10"/>
          <nvpair id="status-2-kpatch-rehearsed" name="kpatch-rehearsed" value="c4c15135f2b7 rehearsed drain=0.3 home=0.4 moved= stopped= back= why=it%20went%20as%20a%20run%20would%2C%20and%20nothing%20was%20loaded warnings="/>
          <nvpair id="status-2-kpatch-kernel" name="kpatch-kernel" value="5.14.0-362.8.1.el9_3.x86_64"/>
          <nvpair id="status-2-kpatch-patch" name="kpatch-patch" value="kpatch_5_14_0_362_8_1_1_1"/>
          <nvpair id="status-2-kpatch-version" name="kpatch-version" value="pacemaker 2.1.5 corosync 3.1.7"/>
          <nvpair id="status-2-kpatch-since" name="kpatch-since" value="kernel=2027-01-04T18:39:41Z patch=2027-01-04T18:40:07Z version=2027-01-04T18:39:41Z"/>
          <nvpair id="status-2-kpatch-product" name="kpatch-product" value="0.1.0"/>
          <nvpair id="status-2-kpatch-state" name="kpatch-state" value="waiting: every node is held by root until 2027-01-07 18:41:00 UTC: a 100% audit, &quot;quoted&quot; (schedule.hold)"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
