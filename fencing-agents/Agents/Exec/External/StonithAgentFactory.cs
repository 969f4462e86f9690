using System.Xml;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec.External;

/// <summary>
/// The plug-in <c>stonith</c>: runs any external plug-in of cluster-glue (<c>external/libvirt</c>, <c>external/rackpdu</c>, ...). A device
/// sets <c>plugin</c>, what <see cref="Parameters"/> lists, and whatever parameters the plug-in takes; those reach it in its environment.
/// </summary>
public sealed class StonithAgentFactory : IFenceAgentFactory
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ExecAgentFactory _verifiers = new();

    /// <inheritdoc />
    public string AgentType => "stonith";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => StonithOptions.Parameters;

    /// <summary>True: each plug-in brings its own, and so does a verifying agent (<c>verify.*</c>). Those that look like secrets must be references.</summary>
    public bool AcceptsOtherParameters => true;

    /// <summary>
    /// Describes the plug-in that the device names, from what its verbs <c>getinfo-xml</c>, <c>getconfignames</c> and
    /// <c>getinfo-devname</c> print. Takes at most 20 s for each. Parameters beyond those listed are accepted because the verifying
    /// agent brings its own. Without a device this plug-in describes itself.
    /// </summary>
    /// <exception cref="FenceConfigurationException">The plug-in is not there or does not describe itself, or the device is refused.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    public async Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is null)
        {
            return Description(AgentType, "Runs any external plug-in of cluster-glue.", []);
        }

        var executable = StonithOptions.FindExecutable(new FenceParameterReader(device));
        var verifier = await CheckAsync(device, cancellation).ConfigureAwait(false);
        var options = new StonithOptions(device.Name, executable, new Dictionary<string, string>(), [], null);
        var own = await OwnParametersAsync(options, cancellation).ConfigureAwait(false);
        var name = await AskAsync(options, "getinfo-devname", cancellation).ConfigureAwait(false);
        var about = Description(
            $"{AgentType}:{options.PluginName}",
            name.ExitCode == 0 ? new SecretCleaner([]).OneLine(name.Output) : "",
            own.Select(parameter => MetadataTranslation.Translate(parameter, own)));
        return about with { AlreadyOff = verifier?.AlreadyOff ?? AlreadyOff.Wait };
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = StonithOptions.From(device);
        StonithRun.Check(options, secrets);
        return new StonithAgent(options, secrets, options.Verifier is { } verifier ? Verifier(verifier, secrets) : null);
    }

    private static IFenceAgent Verifier(FenceDevice device, ISecretSource secrets)
    {
        try
        {
            return ExecAgentFactory.Create(device, isObserver: true, secrets);
        }
        catch (FenceConfigurationException error)
        {
            throw OfVerifier(error);
        }
    }

    // The verifying agent knows its parameters by their names without the prefix.
    private static FenceConfigurationException OfVerifier(FenceConfigurationException error) =>
        error.Findings is [{ Parameter: { } name } finding]
            ? FenceConfigurationException.Of(finding.WithParameter($"verify.{name}"))
            : error;

    /// <returns>The verifying agent; null if there is none.</returns>
    private async Task<AgentProfile?> CheckAsync(FenceDevice device, CancellationToken cancellation)
    {
        if (!ExecAgentFactory.HasTargets(device))
        {
            return null;
        }

        StonithOptions options;
        try
        {
            options = StonithOptions.From(device);
        }
        catch (FenceConfigurationException)
        {
            // Create reports it.
            return null;
        }

        if (options.Refusal is { } refusal)
        {
            throw new FenceConfigurationException(refusal);
        }

        try
        {
            return options.Verifier is { } verifier
                ? await _verifiers.ProfileAsync(verifier, isObserver: true, cancellation).ConfigureAwait(false)
                : null;
        }
        catch (FenceConfigurationException error)
        {
            throw OfVerifier(error);
        }
    }

    private FenceAgentDescription Description(string agent, string summary, IEnumerable<FenceParameter> more) => new(
        agent, summary, FenceAgentKind.Power, [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor], [.. Parameters, .. more])
    {
        AcceptsOtherParameters = true,
        CanList = true,
        OffMustFinish = true,
    };

    private static async Task<IReadOnlyList<AgentParameter>> OwnParametersAsync(StonithOptions options, CancellationToken cancellation)
    {
        var xml = await AskAsync(options, "getinfo-xml", cancellation).ConfigureAwait(false);
        if (xml is { ExitCode: 0, OutputCut: false } && !string.IsNullOrWhiteSpace(xml.Output))
        {
            try
            {
                return MetadataReader.ReadParameters(xml.Output);
            }
            catch (XmlException)
            {
                // The names at least are told in another way too.
            }
        }

        var names = await AskAsync(options, "getconfignames", cancellation).ConfigureAwait(false);
        return names is { ExitCode: 0, OutputCut: false } && !string.IsNullOrWhiteSpace(names.Output)
            ? [.. names.Output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(Named)]
            : throw new FenceConfigurationException(
                $"Fence device '{options.Device}': {options.PluginName} does not describe itself as an external plug-in does: getconfignames "
                + $"{AnswerReader.Words(names, new SecretCleaner([]))}. Check 'plugin'.");
    }

    private static AgentParameter Named(string name) =>
        new(name, Required: false, FenceParameterType.Text, [], null, "", Deprecated: false, Obsoletes: null);

    private static Task<AgentAnswer> AskAsync(StonithOptions options, string verb, CancellationToken cancellation) =>
        new StonithRun(options, NoSecrets.Instance, Patience, cancellation).CallAsync(verb, null, Patience);

    private sealed class NoSecrets : ISecretSource
    {
        public static readonly NoSecrets Instance = new();

        public string Resolve(string reference) => throw new FenceConfigurationException("A plug-in that describes itself needs no secret.");
    }
}
