<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="35" num_updates="10011" cib-last-written="Sat Jan  9 23:55:39 2027" update-origin="node2" update-client="crm_attribute" update-user="root" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="2">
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
      <cluster_property_set id="pcmk-kpatch-properties">
        <nvpair id="pcmk-kpatch-token" name="pcmk-kpatch-token" value="held node=node2 run=136592cbbf52 boot=6c6aca39-ae02-4a8b-b093-85d9bb65230a since=2027-01-09T23:55:37Z for=run build=73af0862098e6880bff15364755e50ca591c12a6 by= why="/>
        <nvpair id="pcmk-kpatch-history-node1" name="pcmk-kpatch-history-node1" value="history v1 node=node1 run=4766073ad933 verdict=patched began=2027-01-09T23:54:12Z ended=2027-01-09T23:54:17Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=c804dba6109cbd6b0fa59c6e27b9b3da17f2d86c kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= postponed=0 phases=gate/0.0,standby/1.1,drain/1.3,load/1.5,verify/3.3,soak/3.3,unstandby/4.4,confirm/4.5,persist/4.7,release/4.8 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force moved=mail/node2 down=mail/0.0 again= stopped= back= evidence="/>
        <nvpair id="pcmk-kpatch-history-node2" name="pcmk-kpatch-history-node2" value="history v1 node=node2 run=0b51bca1f8f7 verdict=patched began=2027-01-09T23:54:18Z ended=2027-01-09T23:54:27Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=c804dba6109cbd6b0fa59c6e27b9b3da17f2d86c kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= postponed=0 phases=gate/0.0,standby/2.5,drain/2.7,trial/3.1,load/5.8,verify/7.5,soak/7.6,unstandby/8.7,confirm/8.8,persist/9.0,release/9.1 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force trial=node1,5.14.0-362.8.1.el9_3.x86_64,kpatch_5_14_0_362_8_1_1_1 carried=db,logger,mail,site,store also= load=db4455aa291c246b moved=address/node1,db/node1,mail/node1,store/node1,web/node1 down=address/0.0,db/0.0,mail/0.0,store/0.0,web/0.0 again= stopped= back= evidence="/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1"/>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="y"/>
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
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-kpatch-kernel" name="kpatch-kernel" value="5.14.0-362.8.1.el9_3.x86_64"/>
          <nvpair id="status-2-kpatch-patch" name="kpatch-patch" value="kpatch_5_14_0_362_8_1_1_2"/>
          <nvpair id="status-2-kpatch-version" name="kpatch-version" value="pacemaker 2.1.5 corosync 3.1.7"/>
          <nvpair id="status-2-kpatch-since" name="kpatch-since" value="kernel=2027-01-09T23:54:06Z patch=2027-01-09T23:55:41Z version=2027-01-09T23:54:06Z packages=2027-01-09T23:54:07Z"/>
          <nvpair id="status-2-kpatch-product" name="kpatch-product" value="0.3.0"/>
          <nvpair id="status-2-kpatch-state" name="kpatch-state" value="soak"/>
          <nvpair id="status-2-kpatch-reboot" name="kpatch-reboot" value="unknown kernel=5.14.0-362.8.1.el9_3.x86_64 patch=kpatch_5_14_0_362_8_1_1_1 advice=refresh why=dnf:%20it%20ended%20without%20an%20answer:%20TypeError:%20in%20method%20%27ConfigParser_setSubstitutions%27%2C%20argument%202%20of%20type%20%27std::map%3C%20std::string%2Cstd::string%2Cstd::less%3C%20std::string%20%3E%2Cstd::allocator%3C%20std::pair%3C%20std::string%20const%2Cstd::string%20%3E%20%3E%20%3E%20const%20%26%27"/>
          <nvpair id="status-2-kpatch-packages" name="kpatch-packages" value="dpkg=8e6bcf40 kernel=5.14.0-362.8.1.el9_3.x86_64 pacemaker=2.1.5-1%2Bdeb12u1 corosync=3.1.7-1%2Bdeb12u2 pcs=0.11.5-1%2Bdeb12u1 crmsh=4.4.1-1%2Bdeb12u1 resource-agents=1:4.12.0-2"/>
          <nvpair id="status-2-kpatch-rehearsed" name="kpatch-rehearsed" value="c5752138204d rehearsed drain=0.4 return=0.2 moved=address/node1,db/node1,mail/node1,store/node1,web/node1 stopped= back= why=everything%20went%20as%20in%20a%20real%20run%2C%20but%20no%20patch%20was%20loaded warnings="/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fencing" type="fence_lab" class="stonith">
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;12:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="91" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="0" queue-time="0" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;5:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="81" rc-code="0" op-status="0" interval="120000" last-rc-change="1799538920" exec-time="106" queue-time="0" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;18:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="95" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="35" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;11:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="83" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538920" exec-time="36" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;15:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="93" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="35" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;8:60:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="82" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538920" exec-time="42" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;21:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="105" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="42" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:61:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;14:61:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="85" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538921" exec-time="12" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="24:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;24:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="97" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="70" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:61:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;16:61:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="88" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538921" exec-time="13" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;26:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="118" rc-code="0" op-status="0" interval="0" last-rc-change="1799538939" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:75:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;26:75:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="110" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538925" exec-time="29" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;33:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="120" rc-code="0" op-status="0" interval="0" last-rc-change="1799538939" exec-time="37" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:62:8:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:8;32:62:8:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="89" rc-code="8" op-status="0" interval="30000" last-rc-change="1799538921" exec-time="15" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
            <lrm_rsc_op id="store_monitor_31000" operation_key="store_monitor_31000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="35:76:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;35:76:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="112" rc-code="0" op-status="0" interval="31000" last-rc-change="1799538925" exec-time="13" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="kpatch" type="kpatch" class="ocf" provider="pcmk">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="46:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;46:91:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="122" rc-code="0" op-status="0" interval="0" last-rc-change="1799538939" exec-time="10" queue-time="0" op-digest="1af5404d907c22bd8b48f9611c4b68c6"/>
            <lrm_rsc_op id="kpatch_monitor_5000" operation_key="kpatch_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;3:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node2" call-id="116" rc-code="0" op-status="0" interval="5000" last-rc-change="1799538932" exec-time="15" queue-time="0" op-digest="bdc504739cb05a33ff09a9adac454583"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-kpatch-kernel" name="kpatch-kernel" value="5.14.0-362.8.1.el9_3.x86_64"/>
          <nvpair id="status-1-kpatch-patch" name="kpatch-patch" value="kpatch_5_14_0_362_8_1_1_1"/>
          <nvpair id="status-1-kpatch-version" name="kpatch-version" value="pacemaker 2.1.5 corosync 3.1.7"/>
          <nvpair id="status-1-kpatch-since" name="kpatch-since" value="kernel=2027-01-09T23:54:06Z patch=2027-01-09T23:54:15Z version=2027-01-09T23:54:06Z packages=2027-01-09T23:54:11Z"/>
          <nvpair id="status-1-kpatch-product" name="kpatch-product" value="0.3.0"/>
          <nvpair id="status-1-kpatch-state" name="kpatch-state" value="idle"/>
          <nvpair id="status-1-kpatch-reboot" name="kpatch-reboot" value="unknown kernel=5.14.0-362.8.1.el9_3.x86_64 patch=kpatch_5_14_0_362_8_1_1_1 advice=refresh why=dnf:%20it%20ended%20without%20an%20answer:%20TypeError:%20in%20method%20%27ConfigParser_setSubstitutions%27%2C%20argument%202%20of%20type%20%27std::map%3C%20std::string%2Cstd::string%2Cstd::less%3C%20std::string%20%3E%2Cstd::allocator%3C%20std::pair%3C%20std::string%20const%2Cstd::string%20%3E%20%3E%20%3E%20const%20%26%27"/>
          <nvpair id="status-1-kpatch-packages" name="kpatch-packages" value="dpkg=8e6bcf40 kernel=5.14.0-362.8.1.el9_3.x86_64 pacemaker=2.1.5-1%2Bdeb12u1 corosync=3.1.7-1%2Bdeb12u2 pcs=0.11.5-1%2Bdeb12u1 crmsh=4.4.1-1%2Bdeb12u1 resource-agents=1:4.12.0-2"/>
          <nvpair id="status-1-master-store" name="master-store" value="10"/>
          <nvpair id="status-1-kpatch-rehearsed" name="kpatch-rehearsed" value="c5752138204d rehearsed drain=0.5 return=0.2 moved=address/node2,db/node2,mail/node2,store/node2,web/node2 stopped= back= why=everything%20went%20as%20in%20a%20real%20run%2C%20but%20no%20patch%20was%20loaded warnings="/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencing" type="fence_lab" class="stonith">
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;13:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="104" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="33" queue-time="2" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;6:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="105" rc-code="0" op-status="0" interval="120000" last-rc-change="1799538924" exec-time="88" queue-time="1" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;16:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="100" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="47" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;17:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="102" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538924" exec-time="37" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;19:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="101" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="57" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;11:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="106" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538924" exec-time="21" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="22:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;22:70:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="103" rc-code="0" op-status="0" interval="0" last-rc-change="1799538924" exec-time="14" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;14:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="107" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538924" exec-time="29" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;15:71:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="108" rc-code="0" op-status="0" interval="0" last-rc-change="1799538925" exec-time="22" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:72:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;17:72:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="109" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538925" exec-time="18" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:64:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;25:64:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="94" rc-code="0" op-status="0" interval="0" last-rc-change="1799538921" exec-time="76" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="28:65:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;28:65:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="97" rc-code="0" op-status="0" interval="30000" last-rc-change="1799538921" exec-time="21" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="30:72:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;30:72:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="110" rc-code="0" op-status="0" interval="0" last-rc-change="1799538925" exec-time="24" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:73:8:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:8;32:73:8:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="111" rc-code="8" op-status="0" interval="30000" last-rc-change="1799538925" exec-time="9" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="kpatch" type="kpatch" class="ocf" provider="pcmk">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;12:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="114" rc-code="0" op-status="0" interval="0" last-rc-change="1799538932" exec-time="115" queue-time="0" op-digest="1af5404d907c22bd8b48f9611c4b68c6"/>
            <lrm_rsc_op id="kpatch_monitor_5000" operation_key="kpatch_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" transition-magic="0:0;11:83:0:218874b5-ab62-479b-83e1-2b89e4893bcd" exit-reason="" on_node="node1" call-id="115" rc-code="0" op-status="0" interval="5000" last-rc-change="1799538932" exec-time="35" queue-time="0" op-digest="bdc504739cb05a33ff09a9adac454583"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
