<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="28" num_updates="1" cib-last-written="Mon Jan  4 18:41:00 2027" update-origin="node2" update-client="cibadmin" update-user="root" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="2">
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
        <nvpair id="pcmk-kpatch-token" name="pcmk-kpatch-token" value="parked node=node2 run=a5d89aae88f7 boot=51deca9a-d62c-48a7-8ac0-f9f1a488c5f2 since=2027-01-04T18:41:00Z why=not%20well%20since%20the%20load:%20the%20kernel%27s%20log%20says:%20WARNING:%20CPU:%200%20PID:%201%20at%20lab%2Fsimulated.c:1%20lab_function%2B0x1%2F0x2%20%28on%20demand%29%3B%20kernel%20warning%20%28W%29%3B%20and%201%20more"/>
        <nvpair id="pcmk-kpatch-history-node1" name="pcmk-kpatch-history-node1" value="history v1 node=node1 run=dca992caf0e5 verdict=patched began=2027-01-04T18:39:47Z ended=2027-01-04T18:40:00Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=d7641efe74896a6caf459fc370a79906bce64b51 kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= tries=0 phases=gate/0.0,standby/1.9,drain/3.5,load/4.4,verify/7.0,soak/7.0,unstandby/9.1,confirm/9.6,persist/10.1,release/10.9 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force moved=fencing/node2,mail/node2 stopped= back= evidence="/>
        <nvpair id="pcmk-kpatch-history-node2" name="pcmk-kpatch-history-node2" value="history v1 node=node2 run=d01ca80f0fa7 verdict=patched began=2027-01-04T18:40:00Z ended=2027-01-04T18:40:11Z by=the%20agent patch=kpatch_5_14_0_362_8_1_1_1 build=d7641efe74896a6caf459fc370a79906bce64b51 kernel=5.14.0-362.8.1.el9_3.x86_64 package= from= tries=0 phases=gate/0.0,standby/1.3,drain/3.9,load/4.9,verify/7.4,soak/7.4,unstandby/9.5,confirm/9.8,persist/10.3,release/11.2 why=kpatch_5_14_0_362_8_1_1_1%20is%20in%20force moved=address/node1,db/node1,fencing/node1,mail/node1,web/node1 stopped= back= evidence="/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2"/>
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
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;7:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="110" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="152" queue-time="0" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;7:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="112" rc-code="0" op-status="0" interval="120000" last-rc-change="1799088055" exec-time="112" queue-time="0" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;9:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="107" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="28" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;10:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="109" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088055" exec-time="67" queue-time="2" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;11:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="106" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="31" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;12:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="108" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088055" exec-time="50" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;15:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="114" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="55" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;16:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="115" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088055" exec-time="9" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;14:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="111" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="73" queue-time="1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;14:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="113" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088055" exec-time="36" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;25:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="95" rc-code="0" op-status="0" interval="0" last-rc-change="1799088033" exec-time="63" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;26:64:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="98" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088033" exec-time="105" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="30:84:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;30:84:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="116" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="70" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:85:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:8;32:85:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node1" call-id="117" rc-code="8" op-status="0" interval="30000" last-rc-change="1799088055" exec-time="31" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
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
          <nvpair id="status-1-master-store" name="master-store" value="10"/>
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
            <lrm_rsc_op id="fencing_last_0" operation_key="fencing_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;12:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="109" rc-code="0" op-status="0" interval="0" last-rc-change="1799088054" exec-time="0" queue-time="0" op-digest="31c371bb4a85013fc235d8f6d0fa2caa"/>
            <lrm_rsc_op id="fencing_monitor_120000" operation_key="fencing_monitor_120000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:59:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="93" rc-code="0" op-status="0" interval="120000" last-rc-change="1799088031" exec-time="199" queue-time="0" op-digest="5555a03fa6d038ab438e21df3a60820f"/>
          </lrm_resource>
          <lrm_resource id="db" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;15:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="111" rc-code="0" op-status="0" interval="0" last-rc-change="1799088054" exec-time="83" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_30000" operation_key="db_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;8:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="96" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088031" exec-time="78" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;18:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="113" rc-code="0" op-status="0" interval="0" last-rc-change="1799088054" exec-time="74" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_30000" operation_key="mail_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;11:60:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="97" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088031" exec-time="103" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="address" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="address_last_0" operation_key="address_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;13:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="117" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="110" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="address_monitor_30000" operation_key="address_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;14:61:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="99" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="56" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="24:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;24:81:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="115" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="65" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_30000" operation_key="web_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:62:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;17:62:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="102" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="59" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="logger" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="logger_last_0" operation_key="logger_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="24:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;24:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="119" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="75" queue-time="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="logger_monitor_30000" operation_key="logger_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="27:51:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;27:51:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="88" rc-code="0" op-status="0" interval="30000" last-rc-change="1799088025" exec-time="80" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e" op-secure-params="  passwd  " op-secure-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="31:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;31:83:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="124" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="184" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_30000" operation_key="store_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:62:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:8;32:62:8:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="103" rc-code="8" op-status="0" interval="30000" last-rc-change="1799088032" exec-time="66" queue-time="0" op-digest="8f6a313464b7f9e3a31cb448458b700e"/>
          </lrm_resource>
          <lrm_resource id="kpatch" type="kpatch" class="ocf" provider="pcmk">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="45:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;45:82:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="123" rc-code="0" op-status="0" interval="0" last-rc-change="1799088055" exec-time="28" queue-time="0" op-digest="1af5404d907c22bd8b48f9611c4b68c6"/>
            <lrm_rsc_op id="kpatch_monitor_5000" operation_key="kpatch_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" transition-magic="0:0;51:74:0:40217fa2-faed-4a9a-ab97-c81b602ace1b" exit-reason="" on_node="node2" call-id="107" rc-code="0" op-status="0" interval="5000" last-rc-change="1799088044" exec-time="35" queue-time="0" op-digest="bdc504739cb05a33ff09a9adac454583"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-kpatch-rehearsed" name="kpatch-rehearsed" value="c4c15135f2b7 rehearsed drain=0.3 home=0.4 moved= stopped= back= why=it%20went%20as%20a%20run%20would%2C%20and%20nothing%20was%20loaded warnings="/>
          <nvpair id="status-2-kpatch-kernel" name="kpatch-kernel" value="5.14.0-362.8.1.el9_3.x86_64"/>
          <nvpair id="status-2-kpatch-patch" name="kpatch-patch" value="kpatch_5_14_0_362_8_1_1_2"/>
          <nvpair id="status-2-kpatch-version" name="kpatch-version" value="pacemaker 2.1.5 corosync 3.1.7"/>
          <nvpair id="status-2-kpatch-since" name="kpatch-since" value="kernel=2027-01-04T18:39:41Z patch=2027-01-04T18:40:58Z version=2027-01-04T18:39:41Z"/>
          <nvpair id="status-2-kpatch-product" name="kpatch-product" value="0.1.0"/>
          <nvpair id="status-2-kpatch-state" name="kpatch-state" value="parked: not well since the load: the kernel&apos;s log says: WARNING: CPU: 0 PID: 1 at lab/simulated.c:1 lab_function+0x1/0x2 (on demand); kernel warning (W); and 1 more. Look at the node; then reboot it, ..."/>
          <nvpair id="status-2-standby" name="standby" value="y"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
