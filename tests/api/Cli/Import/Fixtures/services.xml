<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="22" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <group id="db">
        <primitive id="disk" class="ocf" type="Filesystem" provider="heartbeat">
          <instance_attributes id="disk-instance_attributes">
            <nvpair id="disk-instance_attributes-device" name="device" value="/dev/disk/by-id/none"/>
            <nvpair id="disk-instance_attributes-directory" name="directory" value="/srv/it&apos;s: #1"/>
            <nvpair id="disk-instance_attributes-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="20s" timeout="40s" id="disk-monitor-interval-20s"/>
            <op name="start" interval="0s" timeout="60s" id="disk-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="60s" id="disk-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="pg" class="ocf" type="pgsql" provider="heartbeat">
          <instance_attributes id="pg-instance_attributes">
            <nvpair id="pg-instance_attributes-monitor_password" name="monitor_password" value="hunter2"/>
            <nvpair id="pg-instance_attributes-monitor_user" name="monitor_user" value="check"/>
          </instance_attributes>
          <operations>
            <op name="demote" interval="0s" timeout="120s" id="pg-demote-interval-0s"/>
            <op name="methods" interval="0s" timeout="5s" id="pg-methods-interval-0s"/>
            <op name="monitor" interval="30s" timeout="30s" id="pg-monitor-interval-30s"/>
            <op name="monitor" interval="29s" timeout="30s" role="Promoted" id="pg-monitor-interval-29s"/>
            <op name="notify" interval="0s" timeout="90s" id="pg-notify-interval-0s"/>
            <op name="promote" interval="0s" timeout="120s" id="pg-promote-interval-0s"/>
            <op name="start" interval="0s" timeout="120s" id="pg-start-interval-0s"/>
            <op name="stop" timeout="3min" interval="0s" id="pg-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="address" class="ocf" type="IPaddr2" provider="heartbeat">
          <instance_attributes id="address-instance_attributes">
            <nvpair id="address-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="address-instance_attributes-ip" name="ip" value="192.0.2.10"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="address-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="address-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="address-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="db-meta_attributes">
          <nvpair id="db-meta_attributes-migration-threshold" name="migration-threshold" value="3"/>
          <nvpair id="db-meta_attributes-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
        </meta_attributes>
      </group>
      <primitive id="site" class="systemd" type="nginx">
        <operations>
          <op name="monitor" interval="30s" id="site-monitor-interval-30s"/>
          <op name="stop" timeout="90s" on-fail="block" interval="0s" id="site-stop-interval-0s"/>
        </operations>
      </primitive>
      <clone id="state-clone">
        <primitive id="state" class="ocf" type="Stateful" provider="heartbeat">
          <operations>
            <op name="demote" interval="0s" timeout="20s" id="state-demote-interval-0s"/>
            <op name="monitor" interval="10s" timeout="20s" id="state-monitor-interval-10s"/>
            <op name="promote" interval="0s" timeout="20s" id="state-promote-interval-0s"/>
            <op name="start" interval="0s" timeout="20s" id="state-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="state-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="state-clone-meta_attributes">
          <nvpair id="state-clone-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="writer" class="ocf" type="IPaddr2" provider="heartbeat">
        <instance_attributes id="writer-instance_attributes">
          <nvpair id="writer-instance_attributes-ip" name="ip" value="192.0.2.11"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="writer-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="writer-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="writer-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="first" class="ocf" type="Dummy" provider="heartbeat">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="first-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="first-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="first-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="first-reload-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="first-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="first-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="second" class="ocf" type="Dummy" provider="heartbeat">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="second-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="second-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="second-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="second-reload-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="second-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="second-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="ruled" class="ocf" type="Dummy" provider="heartbeat">
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="ruled-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="ruled-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="ruled-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="ruled-reload-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="ruled-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="ruled-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="off" class="ocf" type="Dummy" provider="heartbeat">
        <meta_attributes id="off-meta_attributes">
          <nvpair id="off-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="off-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="off-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="off-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="off-reload-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="off-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="off-stop-interval-0s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-db-n2-100" rsc="db" node="n2" score="100"/>
      <rsc_location id="location-db-n1-50" rsc="db" node="n1" score="50"/>
      <rsc_location id="location-db-n3--INFINITY" rsc="db" node="n3" score="-INFINITY"/>
      <rsc_location id="location-site-n3-INFINITY" rsc="site" node="n3" score="INFINITY"/>
      <rsc_colocation rsc="writer" with-rsc="state-clone" score="INFINITY" rsc-role="Started" with-rsc-role="Promoted" id="colocation-writer-state-clone-INFINITY"/>
      <rsc_order id="order_set_ftsd">
        <resource_set id="order_set_ftsd_set">
          <resource_ref id="first"/>
          <resource_ref id="second"/>
        </resource_set>
      </rsc_order>
      <rsc_location id="location-ruled" rsc="ruled">
        <rule id="location-ruled-rule" score="-INFINITY">
          <expression id="location-ruled-rule-expr" operation="not_defined" attribute="pingd"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status/>
</cib>
