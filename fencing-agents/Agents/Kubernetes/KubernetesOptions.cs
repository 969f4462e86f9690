using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A device's parameters, checked.</summary>
internal sealed record KubernetesOptions(
    string Device, Uri Server, ServerTrust Trust, string TokenFile, string? TokenReference, string? Node, bool ProvesByVolumes, TimeSpan Poll,
    IReadOnlyList<string> CuttingDrivers, TargetMap Targets)
{
    public const string DefaultServer = "https://kubernetes.default.svc";

    private static readonly string[] EvidenceWords = ["human", "volumes-detached"];

    public static readonly IReadOnlyList<FenceParameter> Parameters =
    [
        new("server", Required: false, Secret: false, DefaultServer, "Address of the API server, https."),
        new("tokenFile", Required: false, Secret: false, KubeAccess.PodTokenFile,
            "File with the service account's token. Read for each action, because tokens are renewed."),
        new("token", Required: false, Secret: true, null, "Reference to a token, in place of tokenFile."),
        new("caFile", Required: false, Secret: false, KubeAccess.PodCaFile, "PEM file with the CA certificates for the API server."),
        new("fingerprint", Required: false, Secret: false, null, "SHA-256 fingerprint of the server's certificate, in place of caFile."),
        new("node", Required: false, Secret: false, "the target's name", "The target's Kubernetes node name."),
        new("evidence", Required: false, Secret: false, "human",
            "human: cordon the node, then an operator confirms that it is stopped. volumes-detached: taint it out of service, delete its pods, and count it as cut off "
            + "once every volume that was attached is detached; it needs cuttingDrivers.")
        { Type = FenceParameterType.Choice, Choices = EvidenceWords },
        new("cuttingDrivers", Required: false, Secret: false, null,
            "For volumes-detached: the CSI drivers, separated by commas, whose detach ends a running node's access at the storage."),
        new("pollMs", Required: false, Secret: false, "500", "Polling interval in milliseconds.")
        { Type = FenceParameterType.Integer, TakesUnits = true },
    ];

    public static KubernetesOptions From(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        var trust = ServerTrust.From(read);
        var token = read.Optional("token", "");
        var tokenFile = read.Optional("tokenFile", "");
        if (token.Length > 0 && tokenFile.Length > 0)
        {
            throw read.Wrong("token", "is set and so is 'tokenFile'. Set one of them.");
        }

        if (tokenFile.Length > 0 && !Path.IsPathRooted(tokenFile))
        {
            throw read.Wrong("tokenFile", $"is '{tokenFile}'. Write an absolute path.");
        }

        var node = read.Optional("node", "");
        if (node.Length > 0 && device.Targets.Count > 1)
        {
            throw read.Wrong("node", "names one node, and the device has several targets. Remove it, or configure a device for each.");
        }

        return new KubernetesOptions(
            device.Name,
            Address(read, read.Optional("server", DefaultServer)),
            trust is { Fingerprints.Count: 0, AuthorityFile: null } ? trust with { AuthorityFile = KubeAccess.PodCaFile } : trust,
            tokenFile.Length > 0 ? tokenFile : KubeAccess.PodTokenFile,
            token.Length > 0 ? token : null,
            node.Length > 0 ? node : null,
            read.OneOf("evidence", EvidenceWords) == "volumes-detached",
            read.Duration("pollMs", DurationText.Millisecond, 500, min: 50, max: 60_000),
            DriversOf(device),
            TargetsOf(device));
    }

    /// <summary>Checks a device that is added or changed. A stored one that fails this still loads, and its probes fail.</summary>
    /// <exception cref="FenceConfigurationException">It could give false evidence, or none.</exception>
    public static void Check(FenceDevice device)
    {
        TargetsOf(device).Check();
        foreach (var (target, plugs) in device.Plugs)
        {
            RequireOneNode(device.Name, target, plugs);
        }

        var drivers = DriversOf(device);
        if (drivers.Length == 0 && device.Parameters.GetValueOrDefault("evidence") == "volumes-detached")
        {
            throw NoDrivers(device.Name);
        }

        if (Array.Find(drivers, name => !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_')) is { } wrong)
        {
            throw new FenceParameterReader(device).Wrong(
                "cuttingDrivers", $"has '{wrong}'. Write names as 'kubectl get csidrivers' shows them, separated by commas.");
        }
    }

    /// <exception cref="FenceConfigurationException">It is to prove a cut, and no driver is named.</exception>
    public void RequireDrivers()
    {
        if (ProvesByVolumes && CuttingDrivers.Count == 0)
        {
            throw NoDrivers(Device);
        }
    }

    /// <summary>The token.</summary>
    /// <exception cref="FenceConfigurationException">There is none.</exception>
    public string Token(ISecretSource secrets)
    {
        if (TokenReference is { } reference)
        {
            return Clean(secrets.Resolve(reference));
        }

        try
        {
            // Orchestrators mount tokens readable by everybody in the container, so a secret's rules for files do not fit.
            return Clean(BoundedFile.ReadText(TokenFile, FileLimit.Secret));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new FenceConfigurationException(
                $"Fence device '{Device}': the service account's token cannot be read from {TokenFile}: {error.Message} Set 'tokenFile' or 'token'.");
        }
    }

    /// <summary>What Kubernetes calls the target.</summary>
    /// <exception cref="FenceConfigurationException">That is not one node, or is another target's too.</exception>
    public string NodeOf(string target, IReadOnlyList<string> plugs)
    {
        Targets.Check(target, plugs);
        RequireOneNode(Device, target, plugs);
        return NameOf(target, plugs);
    }

    /// <summary>The same for unfencing, which a device that gives no evidence must still do.</summary>
    /// <exception cref="FenceConfigurationException">That is another target's node.</exception>
    public string NodeToUnfence(string target, IReadOnlyList<string> plugs)
    {
        Targets.CheckOwn(target, plugs);
        return NameOf(target, plugs);
    }

    public static TargetMap TargetsOf(FenceDevice device) => new(device, "node", "node");

    private static string[] DriversOf(FenceDevice device) => new FenceParameterReader(device).Optional("cuttingDrivers", "")
        .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static void RequireOneNode(string device, string target, IReadOnlyList<string> plugs)
    {
        if (plugs.Count > 1)
        {
            throw new FenceConfigurationException(
                $"Fence device '{device}': target {target} has the plugs {string.Join(", ", plugs)}, but runs on one Kubernetes node. "
                + "Give it that node's name as its only plug.");
        }
    }

    private static FenceConfigurationException NoDrivers(string device) => new(
        $"Fence device '{device}': parameter 'cuttingDrivers' is missing. Many CSI drivers (Ceph RBD, NFS) cut nothing when they "
        + "detach, so evidence volumes-detached counts only drivers that you name. Name those whose detach ends a running node's "
        + "access at the storage, or set evidence to human.");

    /// <summary>The kubelet registers its host name in lower case.</summary>
    private string NameOf(string target, IReadOnlyList<string> plugs) => plugs.Count > 0 ? plugs[0] : Node ?? target.ToLowerInvariant();

    private string Clean(string token) => token.Trim() is { Length: > 0 } clean && !clean.Any(char.IsControl) && !clean.Contains(' ', StringComparison.Ordinal)
        ? clean
        : throw new FenceConfigurationException($"Fence device '{Device}': the service account's token is empty or malformed. Check 'tokenFile' or 'token'.");

    private static Uri Address(FenceParameterReader read, string text) =>
        KubeAccess.AddressOf(text) ?? throw read.Wrong("server", "is not an API server address. Write https://HOST:PORT.");
}
