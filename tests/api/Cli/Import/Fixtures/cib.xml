<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="18" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="2min"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="7"/>
        </instance_attributes>
      </node>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="bmc-n1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="bmc-n1-instance_attributes">
          <nvpair id="bmc-n1-instance_attributes-ip" name="ip" value="127.0.1.1"/>
          <nvpair id="bmc-n1-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="bmc-n1-instance_attributes-password" name="password" value="it&apos;s &quot;a&quot; &lt;secret&gt; $1"/>
          <nvpair id="bmc-n1-instance_attributes-pcmk_delay_base" name="pcmk_delay_base" value="5s"/>
          <nvpair id="bmc-n1-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n1"/>
          <nvpair id="bmc-n1-instance_attributes-username" name="username" value="fencer"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="2min" id="bmc-n1-monitor-interval-2min"/>
        </operations>
      </primitive>
      <primitive id="bmc-n2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="bmc-n2-instance_attributes">
          <nvpair id="bmc-n2-instance_attributes-ipaddr" name="ipaddr" value="127.0.1.2"/>
          <nvpair id="bmc-n2-instance_attributes-login" name="login" value="fencer"/>
          <nvpair id="bmc-n2-instance_attributes-passwd" name="passwd" value="old-secret"/>
          <nvpair id="bmc-n2-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n2"/>
          <nvpair id="bmc-n2-instance_attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="90s"/>
          <nvpair id="bmc-n2-instance_attributes-power_wait" name="power_wait" value="4"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="bmc-n2-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="pdu-a" class="stonith" type="fence_apc_snmp">
        <instance_attributes id="pdu-a-instance_attributes">
          <nvpair id="pdu-a-instance_attributes-community" name="community" value="pdu-secret"/>
          <nvpair id="pdu-a-instance_attributes-ip" name="ip" value="127.0.2.1"/>
          <nvpair id="pdu-a-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1:1;n2:2;n3:3,4"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="pdu-a-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="pdu-b" class="stonith" type="fence_apc_snmp">
        <instance_attributes id="pdu-b-instance_attributes">
          <nvpair id="pdu-b-instance_attributes-community" name="community" value="pdu-secret"/>
          <nvpair id="pdu-b-instance_attributes-ip" name="ip" value="127.0.2.2"/>
          <nvpair id="pdu-b-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n1=1 n2=2"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="pdu-b-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="host" class="stonith" type="fence_virsh">
        <meta_attributes id="host-meta_attributes">
          <nvpair id="host-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <instance_attributes id="host-instance_attributes">
          <nvpair id="host-instance_attributes-identity_file" name="identity_file" value="/root/.ssh/id_fence"/>
          <nvpair id="host-instance_attributes-ip" name="ip" value="127.0.3.1"/>
          <nvpair id="host-instance_attributes-pcmk_host_map" name="pcmk_host_map" value="n3:web\ 3"/>
          <nvpair id="host-instance_attributes-username" name="username" value="root"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" id="host-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="disks" class="stonith" type="fence_scsi">
        <instance_attributes id="disks-instance_attributes">
          <nvpair id="disks-instance_attributes-devices" name="devices" value="/dev/disk/by-id/none"/>
          <nvpair id="disks-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n1 n2"/>
        </instance_attributes>
        <meta_attributes id="disks-meta_attributes">
          <nvpair id="disks-meta_attributes-provides" name="provides" value="unfencing"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="60s" id="disks-monitor-interval-60s"/>
        </operations>
      </primitive>
      <primitive id="web" class="ocf" type="Dummy" provider="pacemaker">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="web-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="web-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="web-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="web-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="web-reload-agent-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="web-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="web-stop-interval-0s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-bmc-n1-n1--INFINITY" rsc="bmc-n1" node="n1" score="-INFINITY"/>
    </constraints>
    <fencing-topology>
      <fencing-level index="1" devices="bmc-n1" target="n1" id="fl-n1-1"/>
      <fencing-level index="2" devices="pdu-a,pdu-b" target="n1" id="fl-n1-2"/>
      <fencing-level index="1" devices="bmc-n2" target-attribute="rack" target-value="7" id="fl-rack-1"/>
      <fencing-level index="3" devices="disks" target-attribute="rack" target-value="7" id="fl-rack-3"/>
    </fencing-topology>
  </configuration>
  <status/>
</cib>
