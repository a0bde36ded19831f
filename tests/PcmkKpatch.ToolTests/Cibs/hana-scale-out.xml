<cib validate-with="pacemaker-3.7" crm_feature_set="3.10.2" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="east1"/>
      <node id="2" uname="east2"/>
      <node id="3" uname="west1"/>
      <node id="4" uname="west2"/>
      <node id="5" uname="judge"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm">
        <instance_attributes id="power-p">
          <nvpair id="power-p-pcmk_host_check" name="pcmk_host_check" value="none"/>
        </instance_attributes>
      </primitive>
      <clone id="sapdb">
        <primitive id="hana" class="ocf" provider="heartbeat" type="SAPHanaController">
          <instance_attributes id="hana-p">
            <nvpair id="hana-p-SID" name="SID" value="XYZ"/>
            <nvpair id="hana-p-InstanceNumber" name="InstanceNumber" value="10"/>
            <nvpair id="hana-p-AUTOMATED_REGISTER" name="AUTOMATED_REGISTER" value="false"/>
            <nvpair id="hana-p-PREFER_SITE_TAKEOVER" name="PREFER_SITE_TAKEOVER" value="true"/>
          </instance_attributes>
        </primitive>
        <meta_attributes id="sapdb-m">
          <nvpair id="sapdb-m-promotable" name="promotable" value="true"/>
          <nvpair id="sapdb-m-interleave" name="interleave" value="true"/>
        </meta_attributes>
      </clone>
      <clone id="kpatch-clone">
        <primitive id="kpatch" class="ocf" provider="pcmk" type="kpatch"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="sapdb-at-judge" rsc="sapdb" node="judge" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults">
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="east1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-hana" name="master-hana" value="150"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="east2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-hana" name="master-hana" value="-10000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="west1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-hana" name="master-hana" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="4" uname="west2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-master-hana" name="master-hana" value="-12200"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="5" uname="judge" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="5"/>
    </node_state>
  </status>
</cib>
