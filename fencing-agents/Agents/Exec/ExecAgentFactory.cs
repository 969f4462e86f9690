using System.Collections.Concurrent;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>
/// The plug-in <c>exec</c>: runs any agent of the fence-agents kind (<c>fence_ipmilan</c>, <c>fence_apc</c>, ...). A device sets
/// <c>agent</c>, what <see cref="Parameters"/> lists, and whatever parameters the agent itself takes; those reach it on standard input.
/// </summary>
public sealed class ExecAgentFactory : IFenceAgentFactory
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    // Many devices share one program, and each is described when another one is added.
    private readonly ConcurrentDictionary<string, (DateTime Written, AgentMetadata Metadata)> _metadata = new(StringComparer.Ordinal);

    /// <inheritdoc />
    public string AgentType => "exec";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => ExecOptions.Parameters;

    /// <summary>True: each agent brings its own. Those that look like secrets must be references, as <c>password</c> must.</summary>
    public bool AcceptsOtherParameters => true;

    /// <summary>
    /// Describes the agent that the device names, from its metadata: its parameters with types, choices, defaults and older names, its
    /// actions, and what it does to its targets, from a catalog of the known agents. Only <c>agent</c> need be set. Takes at
    /// most 20 s. Without a device the plug-in describes itself.
    /// </summary>
    /// <exception cref="FenceConfigurationException">
    /// The agent is not there or does not describe itself; or the device has targets, and could not prove that they are stopped.
    /// </exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    public async Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is null)
        {
            return new FenceAgentDescription(
                AgentType,
                "Runs any fence_* agent of the fence-agents package.",
                FenceAgentKind.Power,
                [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
                Parameters)
            {
                AcceptsOtherParameters = true,
                CanList = true,
            };
        }

        return ExecDescription.Of(await ProfileAsync(device, isObserver: false, cancellation).ConfigureAwait(false));
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => Create(device, isObserver: false, secrets);

    /// <summary>Whether a device has targets. One without them only asks what its agent takes.</summary>
    internal static bool HasTargets(FenceDevice device) =>
        device.Targets.Count > 0 || device.TargetPattern.Length > 0 || device.TargetLabels.Count > 0 || device.TargetsListedByDevice;

    internal static IFenceAgent Create(FenceDevice device, bool isObserver, ISecretSource secrets)
    {
        var options = ExecOptions.From(device) with { IsObserver = isObserver };
        AgentInput.Check(options, secrets);
        return new ExecAgent(options, secrets);
    }

    /// <exception cref="FenceConfigurationException">The agent can't be asked, or the device is refused.</exception>
    internal async Task<AgentProfile> ProfileAsync(FenceDevice device, bool isObserver, CancellationToken cancellation)
    {
        var executable = ExecOptions.FindExecutable(new FenceParameterReader(device));
        var metadata = await MetadataAsync(device, executable, cancellation).ConfigureAwait(false);
        ExecOptions options;
        try
        {
            options = ExecOptions.From(device) with { IsObserver = isObserver };
        }
        catch (FenceConfigurationException)
        {
            // Create reports it, after the parameters have been checked against the description.
            return new AgentProfile(ExecOptions.Bare(device.Name, executable), metadata);
        }

        var profile = new AgentProfile(options, metadata);
        return HasTargets(device) && ExecRefusals.Of(profile, isObserver ? "verify." : "") is { } refusal
            ? throw new FenceConfigurationException(refusal)
            : profile;
    }

    private async Task<AgentMetadata> MetadataAsync(FenceDevice device, string executable, CancellationToken cancellation)
    {
        var written = (File.ResolveLinkTarget(executable, returnFinalTarget: true) ?? new FileInfo(executable)).LastWriteTimeUtc;
        if (_metadata.TryGetValue(executable, out var known) && known.Written == written)
        {
            return known.Metadata;
        }

        var (metadata, failure) = await AgentDescriber.AskAsync(executable, Patience, cancellation).ConfigureAwait(false);
        if (failure is not null)
        {
            throw new FenceConfigurationException($"Fence device '{device.Name}': {failure.Detail}");
        }

        _metadata[executable] = (written, metadata!);
        return metadata!;
    }
}
