namespace Cluster.Api.Supervision;

/// <summary>The known agents that keep node attributes or promotion scores in Pacemaker, or need its clones.</summary>
public static class PacemakerAgents
{
    /// <summary>What to do in place of such an agent, as a clause; null if it works here with these parameters.</summary>
    public static string? AlternativeTo(string agent, Func<string, string?> parameter)
    {
        if (ServiceRules.SplitAgent(agent) is not ("heartbeat" or "pacemaker" or "linbit" or "suse" or "rabbitmq", var type))
        {
            return null;
        }

        return type switch
        {
            "ping" or "pingd" => "give the service a condition with 'ping'",
            "ethmonitor" or "ovsmonitor" or "ifspeed" => "give the service a condition with 'link'",
            "storage-mon" or "HealthCPU" or "HealthIOWait" or "HealthSMART" or "SysInfo" =>
                "give the service a condition with 'check'",
            "attribute" or "NodeUtilization" or "lxd-info" or "machine-info" => "place the service with 'nodes' and 'prefer'",
            "ClusterMon" => "use hooks, the metrics or the web page",
            "controld" or "o2cb" => "enable cluster-dlmd on every node",
            "clvm" or "lvmlockd" => "start lvmlockd with systemd on every node, beside cluster-dlmd",
            "remote" => "make that machine a node of the cluster",
            "sg_persist" or "mpathpersist" => "add fence_scsi or fence_mpath as a fence device",
            "azure-events" or "azure-events-az" => "run 'clusterctl drain' before a scheduled event",
            "openstack-info" or "openstack-cinder-volume" or "openstack-floating-ip" or "openstack-virtual-ip" =>
                "call the openstack client from 'start', 'stop' and 'check'",
            "mariadb" => "use the agent mysql on a shared disk",
            "galera" or "rabbitmq-cluster" or "rabbitmq-server-ha" or "conntrackd" =>
                "run it with systemd on every node, and give its address a condition with 'unit'",
            "drbd" => $"run DRBD with systemd on both nodes, and use the agent {DrbdResources.Agent}",
            "Stateful" or "pgsqlms" or "SAPHana" or "SAPHanaController" or "SAPHanaTopology" =>
                "use the program's own failover, or keep Pacemaker for this cluster",
            "pgsql" when parameter("rep_mode") is not (null or "" or "none") || IsOn(parameter("check_wal_receiver")) =>
                "leave out 'rep_mode' and 'check_wal_receiver' and use a shared disk, or replicate with a tool such as Patroni",
            "SAPInstance" when IsOn(parameter("IS_ERS")) => "leave out 'IS_ERS', or keep Pacemaker for this cluster",
            _ => null,
        };
    }

    private static bool IsOn(string? value) => value?.ToUpperInvariant() is "TRUE" or "YES" or "ON" or "1";
}
