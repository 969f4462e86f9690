using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>How agents, units and commands are called on this node, and what their answers mean.</summary>
/// <param name="ocfRoot">The folder that holds <c>resource.d</c>.</param>
/// <param name="secrets">Resolves references.</param>
/// <param name="environment">Reads the supervisor's own variables.</param>
internal sealed class ResourcePrograms(string ocfRoot, SecretSource secrets, Func<string, string?> environment)
{
    public const string Systemctl = "systemctl";

    /// <summary>The exit code of OCF 1.1 for a resource that runs, but is more likely to fail.</summary>
    public const int Degraded = 190;

    /// <summary>That of Pacemaker 2.1.5. Some agents compare it, and fail without one.</summary>
    private const string FeatureSet = "3.16.2";

    private const string DefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    // The agents' folders for their own state, which nodes that share a machine must not share.
    private static readonly string[] s_inherited = ["HA_RSCTMP", "HA_VARRUN"];

    public static TimeSpan TimeoutOf(ResourceOrder order)
    {
        ResourceSpec resource = ServiceRules.WithTimeouts(order.Resource, null);
        long? milliseconds = order.Action switch
        {
            ResourceAction.Start => resource.StartTimeoutMs,
            ResourceAction.Stop => resource.StopTimeoutMs,
            _ => resource.CheckTimeoutMs,
        };
        return TimeSpan.FromMilliseconds(milliseconds ?? 0);
    }

    public static ResourceOutcome OutcomeOf(ResourceOrder order, int code, string[] lines)
    {
        bool isCheck = order.Action is ResourceAction.Probe or ResourceAction.Check;
        return (order.Resource, code) switch
        {
            ({ Unit: not null }, 0) when isCheck => StateOfUnit(lines),
            (_, 0) or ({ Agent: not null }, Degraded) => ResourceOutcome.Success,

            // Promoted: it surely runs, but in a role that no check expects.
            ({ Agent: not null }, 8 or 191) when order.Action == ResourceAction.Probe => ResourceOutcome.Success,

            // systemd has not loaded the unit, as after it was uninstalled. The check that follows decides.
            ({ Unit: not null }, 5) when order.Action == ResourceAction.Stop => ResourceOutcome.Success,
            ({ Unit: not null }, 5) => ResourceOutcome.Unusable,
            ({ Agent: not null }, >= 2 and <= 6) => ResourceOutcome.Unusable,
            ({ Agent: not null }, 7) when isCheck => ResourceOutcome.NotRunning,

            // Pacemaker accepts this too. The check that follows decides.
            ({ Agent: not null }, 7) when order.Action == ResourceAction.Stop => ResourceOutcome.Success,
            ({ Check: not null }, 1 or 3 or 7) when isCheck => ResourceOutcome.NotRunning,
            _ => ResourceOutcome.Failed,
        };
    }

    /// <summary>The file of a well-formed agent's name, whether it exists or not.</summary>
    public string PathOf(string agent) =>
        ServiceRules.SplitAgent(agent) is { } parts ? Path.Combine(ocfRoot, "resource.d", parts.Provider, parts.Type) : "";

    /// <summary>The first file of this name in PATH; the name itself if there is none.</summary>
    public string Find(string name) =>
        SearchPath().Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists) ?? name;

    /// <summary>The program and its arguments.</summary>
    public string[] CommandOf(ResourceOrder order)
    {
        ResourceSpec resource = order.Resource;
        string? verb = order.Action == ResourceAction.Start ? "start" : order.Action == ResourceAction.Stop ? "stop" : null;
        if (resource.Agent is { } agent)
        {
            return [PathOf(agent), verb ?? "monitor"];
        }

        if (resource.Unit is { } unit)
        {
            string option = verb is null
                ? "--property=ActiveState,ControlGroup,SubState,Job,NRestarts,LoadState"
                : "--no-ask-password";
            return [Find(Systemctl), verb ?? "show", option, "--", unit];
        }

        IReadOnlyList<string>? words = verb is null ? resource.Check : verb == "start" ? resource.Start : resource.Stop;
        return [.. words ?? []];
    }

    /// <summary>The values of a resource's secrets, by name.</summary>
    /// <exception cref="FenceConfigurationException">One can't be read.</exception>
    public Dictionary<string, string> SecretsOf(ResourceSpec resource) =>
        resource.Secrets?.ToDictionary(secret => secret.Key, secret => secrets.Resolve(secret.Value)) ?? [];

    /// <summary>What every program gets.</summary>
    public Dictionary<string, string> Variables()
    {
        Dictionary<string, string> variables = new() { ["PATH"] = SearchPath(), ["OCF_ROOT"] = ocfRoot, ["LC_ALL"] = "C" };
        foreach (string name in s_inherited)
        {
            if (environment(name) is { } value)
            {
                variables[name] = value;
            }
        }

        return variables;
    }

    /// <summary>Runs a program that changes nothing.</summary>
    /// <returns>Null if the program has failed.</returns>
    public async Task<string?> OutputOfAsync(string program, string[] arguments, TimeSpan timeout)
    {
        var start = new ProcessStartInfo(program, arguments);
        start.Environment["OCF_RESOURCE_INSTANCE"] = OcfMetadata.AnyInstance;
        foreach ((string name, string value) in Variables())
        {
            start.Environment[name] = value;
        }

        try
        {
            (int ExitCode, string Output, string Error)? result =
                await ChildProcess.RunAsync(start, "", timeout, killTree: true).ConfigureAwait(false);
            return result is { ExitCode: 0 } ? result.Value.Output : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    /// <summary>The whole environment of an action, given the values of its secrets.</summary>
    public Dictionary<string, string> VariablesOf(ResourceOrder order, Dictionary<string, string> resolved)
    {
        Dictionary<string, string> variables = Variables();
        string prefix = order.Resource.Agent is null ? "" : "OCF_RESKEY_";
        foreach ((string name, string value) in resolved.Concat(order.Resource.Parameters?.ToArray() ?? []))
        {
            variables[prefix + name] = value;
        }

        if (ServiceRules.SplitAgent(order.Resource.Agent ?? "") is { } agent)
        {
            // Agents take an interval of 0 for a probe, and plan their own escalation by the timeout.
            long interval = order.Action == ResourceAction.Check ? order.CheckEveryMs : 0;
            long timeout = (long)TimeoutOf(order).TotalMilliseconds;
            variables["OCF_RESKEY_CRM_meta_interval"] = interval.ToString(CultureInfo.InvariantCulture);
            variables["OCF_RESKEY_CRM_meta_timeout"] = timeout.ToString(CultureInfo.InvariantCulture);
            variables["OCF_RESKEY_CRM_meta_name"] = CommandOf(order)[1];
            variables["OCF_RESKEY_CRM_meta_on_node"] = order.Node ?? Environment.MachineName;
            variables["OCF_RESKEY_crm_feature_set"] = FeatureSet;
            variables["OCF_RESOURCE_INSTANCE"] = $"{order.Service}.{order.Resource.Name}";
            variables["OCF_RESOURCE_PROVIDER"] = agent.Provider;
            variables["OCF_RESOURCE_TYPE"] = agent.Type;
            variables["OCF_RA_VERSION_MAJOR"] = "1";
            variables["OCF_RA_VERSION_MINOR"] = "1";
            variables["OCF_EXIT_REASON_PREFIX"] = ResourceRunner.ReasonPrefix;
            if (order.Action == ResourceAction.Stop)
            {
                // LVM-activate would take a volume that fails the deeper check for stopped, and leave it active.
                variables.Remove("OCF_RESKEY_OCF_CHECK_LEVEL");
            }
            else if (variables.TryGetValue("OCF_RESKEY_OCF_CHECK_LEVEL", out string? level))
            {
                variables["OCF_CHECK_LEVEL"] = level;
            }

            if (agent.Type == "IPaddr2" && order.Action is ResourceAction.Probe or ResourceAction.Stop)
            {
                LocateAddress(order.Resource.Parameters ?? new Dictionary<string, string>(), variables);
            }
        }

        return variables;
    }

    /// <summary>
    /// IPaddr2 finds its interface by a route. While the link is down it finds none, reports the address as stopped, and leaves
    /// it there to answer when the link returns. Given the interface and the netmask, it needs no route.
    /// </summary>
    private static void LocateAddress(IReadOnlyDictionary<string, string> parameters, Dictionary<string, string> variables)
    {
        string? netmask = parameters.GetValueOrDefault("cidr_netmask") ?? parameters.GetValueOrDefault("netmask");
        if (AddressFootprint.Of(parameters)?.Locate(netmask) is { } place)
        {
            variables.TryAdd("OCF_RESKEY_nic", place.Link);
            variables.TryAdd("OCF_RESKEY_cidr_netmask", place.Bits.ToString(CultureInfo.InvariantCulture));
        }
    }

    // A failed unit keeps its cgroup while processes remain that systemd could not kill.
    private static ResourceOutcome StateOfUnit(string[] lines) =>
        Has(lines, "ActiveState=active") || Has(lines, "ActiveState=reloading") ? ResourceOutcome.Success
        : Has(lines, "ActiveState=inactive") || (Has(lines, "ActiveState=failed") && Has(lines, "ControlGroup="))
            ? ResourceOutcome.NotRunning
        : ResourceOutcome.Failed;

    private static bool Has(string[] lines, string line) => Array.IndexOf(lines, line) >= 0;

    private string SearchPath() => environment("PATH") is { Length: > 0 } path ? path : DefaultPath;
}
