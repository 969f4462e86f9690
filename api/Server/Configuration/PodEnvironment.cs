using System.Net;
using Cluster.Fencing.Driver;
using Cluster.Runtime;

namespace Cluster.Api.Server.Configuration;

/// <summary>What a daemon's environment holds about machines.</summary>
/// <param name="Machine">The machine on which a scheduler has placed this daemon; null if none has.</param>
/// <param name="Identities">That machine's UUID and serial numbers; null if none are given.</param>
/// <param name="Placement">The machines to which the nodes' devices belong.</param>
internal sealed record PodEnvironment(MachineName? Machine, IReadOnlyList<string>? Identities, Placement Placement)
{
    public const string MachineVariable = "CLUSTER_MACHINE";
    public const string PlacementVariable = "CLUSTER_PLACEMENT";
    public const string KubeletVariable = "CLUSTER_KUBELET";

    private const string PlacementLine = $"# {PlacementVariable}=";

    // The cluster takes 16 identities of a node, and the machine's name is one.
    private const int MaxIdentities = 15;
    private const int MaxIdentityLength = 128;

    /// <summary>The placement in a daemon's file; null if it has none.</summary>
    /// <remarks>
    /// A container that restarts reads the newest file but keeps its variables, so the placement must come with the devices that
    /// it describes. It is a comment, because a pod of 0.7.0 may restart with that file, and would refuse an unknown key.
    /// </remarks>
    public static string? PlacementIn(string file) => file.Split('\n')
        .FirstOrDefault(line => line.StartsWith(PlacementLine, StringComparison.Ordinal))?[PlacementLine.Length..];

    /// <param name="variable">Reads the environment.</param>
    /// <param name="ofFile">The result of <see cref="PlacementIn"/>, which replaces the variable.</param>
    /// <exception cref="ConfigurationException">A variable is malformed.</exception>
    public static PodEnvironment Read(Func<string, string?> variable, string? ofFile = null)
    {
        string machine = variable(MachineVariable)?.Trim() ?? "";
        if (!machine.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_'))
        {
            throw new ConfigurationException(
                $"{MachineVariable} is no machine's name; give it the pod's spec.nodeName, or letters, digits, '.', '_' and '-'");
        }

        var errors = new ConfigErrors(PlacementVariable);
        string? text = ofFile ?? variable(PlacementVariable);
        var root = new YamlMap(string.IsNullOrWhiteSpace(text) ? null : YamlFile.Parse(text, PlacementVariable), "", errors);
        var placement = new Placement(root.StringMap("nodes"), root.Flag("pinned", otherwise: false));
        YamlMap byMachine = root.Map("identities");
        Dictionary<string, IReadOnlyList<string>> identities = byMachine.Keys().ToDictionary(name => name, byMachine.Texts);
        foreach ((string name, IReadOnlyList<string> values) in identities)
        {
            if (values.Count > MaxIdentities || !values.All(IsIdentity))
            {
                byMachine.Error(name, $"give at most {MaxIdentities} values, each of 1 to {MaxIdentityLength} characters");
            }
        }

        root.Close();
        errors.ThrowIfAny();
        return new PodEnvironment(
            machine.Length > 0 ? MachineName.Of(machine) : null, identities.GetValueOrDefault(machine), placement);
    }

    /// <summary>The endpoint in <see cref="KubeletVariable"/>; empty for none. A name would make fencing depend on DNS.</summary>
    /// <exception cref="ConfigurationException">It is malformed.</exception>
    public static string KubeletOf(string? value) => string.IsNullOrEmpty(value) ? ""
        : PeerAddress.TryParse(value, out PeerAddress address) && IPAddress.TryParse(address.Host, out _) ? address.ToString()
        : throw new ConfigurationException(
            $"{KubeletVariable} is no IP address with a port; give it the pod's status.hostIP, as in 192.0.2.1:10250");

    /// <summary>What the node publishes: the machine's name, if there is one, and these.</summary>
    public IReadOnlyList<string> Published(IReadOnlyList<string> identities) =>
        Machine is { } machine ? [machine.Identity, .. identities.Where(IsIdentity).Take(MaxIdentities)] : identities;

    private static bool IsIdentity(string value) =>
        value.Length <= MaxIdentityLength && !string.IsNullOrWhiteSpace(value) && !value.Any(char.IsControl);
}
