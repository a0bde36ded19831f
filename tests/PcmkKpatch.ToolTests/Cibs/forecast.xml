<cib crm_feature_set="3.4.0" validate-with="pacemaker-3.4" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o-s" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
      <group id="stack">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <clone id="lock-clone">
        <primitive id="lock" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="db-clone">
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>
        <meta_attributes id="db-m">
          <nvpair id="db-p" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="pinned" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vm-m">
          <nvpair id="vm-a" name="allow-migrate" value="true"/>
        </meta_attributes>
      </primitive>
      <clone id="kpatch-clone">
        <primitive id="kpatch" class="ocf" provider="pcmk" type="kpatch"/>
        <meta_attributes id="kp-m">
          <nvpair id="kp-i" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="fence" class="stonith" type="fence_ipmilan"/>
    </resources>
    <constraints>
      <rsc_location id="pin2" rsc="pinned" node="n2" score="-INFINITY"/>
      <rsc_location id="pin3" rsc="pinned" node="n3" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="d">
        <nvpair id="d-s" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-db" name="master-db" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" interval="0" on_node="n1" call-id="1" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;1:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" interval="0" on_node="n1" call-id="2" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="2:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;2:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" interval="0" on_node="n1" call-id="3" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="3:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;3:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="lock" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="lock_last_0" operation_key="lock_start_0" operation="start" interval="0" on_node="n1" call-id="4" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="4:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;4:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" interval="0" on_node="n1" call-id="5" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="5:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;5:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="pinned" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="pinned_last_0" operation_key="pinned_start_0" operation="start" interval="0" on_node="n1" call-id="6" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="6:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;6:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" interval="0" on_node="n1" call-id="7" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="7:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;7:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="kpatch" class="ocf" provider="pcmk" type="kpatch">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" interval="0" on_node="n1" call-id="8" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="8:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;8:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_ipmilan">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" on_node="n1" call-id="9" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="9:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;9:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-db" name="master-db" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" interval="0" on_node="n2" call-id="1" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;1:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" interval="0" on_node="n2" call-id="2" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="2:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;2:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" interval="0" on_node="n2" call-id="3" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="3:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;3:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="lock" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="lock_last_0" operation_key="lock_start_0" operation="start" interval="0" on_node="n2" call-id="4" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="4:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;4:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" on_node="n2" call-id="5" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="5:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;5:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="pinned" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="pinned_last_0" operation_key="pinned_monitor_0" operation="monitor" interval="0" on_node="n2" call-id="6" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="6:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;6:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" interval="0" on_node="n2" call-id="7" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="7:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;7:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="kpatch" class="ocf" provider="pcmk" type="kpatch">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" interval="0" on_node="n2" call-id="8" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="8:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;8:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_ipmilan">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" interval="0" on_node="n2" call-id="9" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="9:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;9:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-db" name="master-db" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="1" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;1:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="2" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="2:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;2:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="address" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="3" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="3:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;3:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="lock" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="lock_last_0" operation_key="lock_start_0" operation="start" interval="0" on_node="n3" call-id="4" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="4:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;4:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" on_node="n3" call-id="5" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="5:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;5:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="pinned" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="pinned_last_0" operation_key="pinned_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="6" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="6:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;6:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="vm" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm_last_0" operation_key="vm_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="7" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="7:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;7:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="kpatch" class="ocf" provider="pcmk" type="kpatch">
            <lrm_rsc_op id="kpatch_last_0" operation_key="kpatch_start_0" operation="start" interval="0" on_node="n3" call-id="8" rc-code="0" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="8:1:0:11111111-1111-1111-1111-111111111111" transition-magic="0:0;8:1:0:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_ipmilan">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" interval="0" on_node="n3" call-id="9" rc-code="7" op-status="0" crm_feature_set="3.4.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="9:1:7:11111111-1111-1111-1111-111111111111" transition-magic="0:7;9:1:7:11111111-1111-1111-1111-111111111111"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
