using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Which of Pacemaker's agents a supervisor can run.</summary>
internal static class ResourceAgents
{
    private static readonly string[] s_unitTypes = [".service", ".socket", ".mount", ".timer", ".path"];

    // They keep node attributes or promotion scores in the CIB.
    private static readonly string[] s_needPacemaker =
    [
        "ClusterMon", "NodeUtilization", "SAPHana", "SAPHanaController", "SAPHanaTopology", "SAPInstance", "Stateful", "SysInfo",
        "azure-events", "azure-events-az", "conntrackd", "drbd", "ethmonitor", "galera", "lxd-info", "machine-info", "mariadb",
        "mpathpersist", "openstack-cinder-volume", "openstack-floating-ip", "openstack-info", "openstack-virtual-ip",
        "ovsmonitor", "pgsqlms", "pingd", "rabbitmq-cluster", "rabbitmq-server-ha", "redis", "sg_persist", "storage-mon",
    ];

    /// <summary>A resource that has only the agent or unit of a primitive or template.</summary>
    /// <exception cref="ServiceRefusedException">It can't run here, or would act differently.</exception>
    public static ResourceSpec Translate(CibDocument cib, XElement definition, string id, Func<string, string?> parameter)
    {
        (string type, string? provider) = (cib.Required(definition, "type"), CibDocument.Text(definition, "provider"));
        string kind = cib.Required(definition, "class").ToUpperInvariant();
        if (kind == "STONITH" || KernelLockAdvice.ForResource(type, parameter) is not null)
        {
            throw new ServiceRefusedException(
                $"Its member {id} is a fence device, or belongs to the kernel's lock manager, so it is no part of a service.",
                "Take it out of the group in a copy of the CIB, and import that.");
        }

        if (kind != "OCF")
        {
            bool hasType = Array.Exists(s_unitTypes, ending => type.EndsWith(ending, StringComparison.Ordinal));
            return kind == "SYSTEMD" ? new ResourceSpec { Unit = hasType ? type : $"{type}.service" }
                : throw new ServiceRefusedException(
                    $"The class of {id} is neither ocf nor systemd, and the others have no exact equivalent.",
                    "Change it to systemd in a copy of the CIB, or define the service by hand with start, stop and check.");
        }

        bool replicates =
            parameter("rep_mode") is not (null or "none") || PacemakerValues.Boolean(parameter("check_wal_receiver")) == true;
        if (provider == "pacemaker" || s_needPacemaker.Contains(type) || (type == "pgsql" && replicates))
        {
            throw new ServiceRefusedException(
                $"The agent of {id} is a part of Pacemaker, or calls its tools when it is set up like this.",
                "Use another agent or a systemd unit, or keep Pacemaker for this cluster.");
        }

        // OCF_RESOURCE_INSTANCE is SERVICE.RESOURCE here.
        string? derived = type switch
        {
            "iSCSILogicalUnit" when parameter("scsi_id") is null || parameter("scsi_sn") is null => "scsi_id and scsi_sn",
            "docker" or "podman" when parameter("name") is null && PacemakerValues.Boolean(parameter("reuse")) == true => "name",
            _ => null,
        };
        return derived is null ? new ResourceSpec { Agent = $"ocf:{provider}:{type}" }
            : throw new ServiceRefusedException(
                $"The agent of {id} derives {derived} from the resource's id, and is given another id here.",
                $"Set {derived} to what is in use now in a copy of the CIB, and import that.");
    }
}
