<cib validate-with="pacemaker-3.7" crm_feature_set="3.10.2" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="oak"/>
      <node id="2" uname="elm"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm">
        <instance_attributes id="power-p">
          <nvpair id="power-p-pcmk_host_check" name="pcmk_host_check" value="none"/>
        </instance_attributes>
      </primitive>
      <clone id="ledgers">
        <primitive id="ledger" class="ocf" provider="pacemaker" type="Stateful"/>
        <meta_attributes id="ledgers-m">
          <nvpair id="ledgers-m-promotable" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="ledger-address" class="ocf" provider="pacemaker" type="Dummy"/>
      <clone id="kpatch-clone">
        <primitive id="kpatch" class="ocf" provider="pcmk" type="kpatch"/>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="ledger-address-with-ledgers" rsc="ledger-address" with-rsc="ledgers" score="2000" with-rsc-role="Promoted"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults">
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="oak" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-ledger" name="master-ledger" value="150"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="elm" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-ledger" name="master-ledger" value="-INFINITY"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
