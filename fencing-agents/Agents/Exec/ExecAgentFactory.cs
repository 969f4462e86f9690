using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>
/// The plug-in <c>exec</c>: runs any agent of the fence-agents kind (<c>fence_ipmilan</c>, <c>fence_apc</c>, ...). A device sets
/// <c>agent</c>, what <see cref="Parameters"/> lists, and whatever parameters the agent itself takes; those reach it on standard input.
/// </summary>
public sealed class ExecAgentFactory : IFenceAgentFactory
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <inheritdoc />
    public string AgentType => "exec";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => ExecOptions.Parameters;

    /// <summary>True: each agent brings its own. Those that look like secrets must be references, as <c>password</c> must.</summary>
    public bool AcceptsOtherParameters => true;

    /// <summary>
    /// Describes the agent that the device names, from its metadata: its parameters with types, choices, defaults and older names, its
    /// actions, and whether it switches power or cuts off (an agent without <c>reboot</c>). Only <c>agent</c> need be set. Takes at
    /// most 20 s. Without a device the plug-in describes itself.
    /// </summary>
    /// <exception cref="FenceConfigurationException">The agent is not there, or does not describe itself.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    public async Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is null)
        {
            return new FenceAgentDescription(
                AgentType,
                "Runs any agent of the fence-agents kind.",
                FenceAgentKind.Power,
                [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
                Parameters)
            {
                AcceptsOtherParameters = true,
                CanList = true,
            };
        }

        var executable = ExecOptions.FindExecutable(new FenceParameterReader(device));
        var (metadata, failure) = await AgentDescriber.AskAsync(executable, Patience, cancellation).ConfigureAwait(false);
        return failure is null
            ? MetadataTranslation.Describe(metadata!, Parameters)
            : throw new FenceConfigurationException($"Fence device '{device.Name}': {failure.Detail}");
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = ExecOptions.From(device);
        AgentInput.Check(options, secrets);
        return new ExecAgent(options, secrets);
    }
}
