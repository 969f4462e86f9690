using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Which of Pacemaker's agents a supervisor can run.</summary>
internal static class ResourceAgents
{
    private static readonly string[] s_unitTypes = [".service", ".socket", ".mount", ".timer", ".path"];

    public static string UnitOf(string type) =>
        Array.Exists(s_unitTypes, ending => type.EndsWith(ending, StringComparison.Ordinal)) ? type : $"{type}.service";

    public static string InitScriptOf(string type) => Path.Combine("/etc/init.d", type);

    /// <summary>A resource that has only the agent, unit or commands of a primitive or template.</summary>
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
            string script = InitScriptOf(type);
            return kind switch
            {
                "SYSTEMD" or "SERVICE" => new ResourceSpec { Unit = UnitOf(type) },
                "LSB" => new ResourceSpec { Start = [script, "start"], Stop = [script, "stop"], Check = [script, "status"] },
                _ => throw new ServiceRefusedException(
                    $"The class of {id} is none of ocf, systemd, service and lsb, and the others have no equivalent.",
                    "Change it to systemd in a copy of the CIB, or define the service by hand with start, stop and check."),
            };
        }

        string? alternative = PacemakerAgents.AlternativeTo($"ocf:{provider}:{type}", parameter);
        if (provider == "pacemaker" || alternative is not null)
        {
            throw new ServiceRefusedException(
                $"The agent of {id} is a part of Pacemaker, or calls its tools when it is set up like this.",
                $"Instead, {alternative ?? "use another agent or a systemd unit"}.");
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
