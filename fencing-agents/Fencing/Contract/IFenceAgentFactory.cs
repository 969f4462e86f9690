namespace Cluster.Fencing;

/// <summary>A plug-in: makes agents from configured devices.</summary>
public interface IFenceAgentFactory
{
    /// <summary>The word that the configuration uses for it, e.g. <c>ipmi</c>.</summary>
    string AgentType { get; }

    /// <summary>The parameters it takes.</summary>
    IReadOnlyList<FenceParameter> Parameters { get; }

    /// <summary>
    /// Whether a device may set parameters that <see cref="Parameters"/> does not list, because the plug-in stands for a family
    /// of devices that each bring their own. Then the plug-in itself decides which of those are secrets.
    /// </summary>
    bool AcceptsOtherParameters => false;

    /// <summary>By what means its agents stop their targets, as far as the plug-in knows without a device.</summary>
    FenceAgentKind Kind => FenceAgentKind.Power;

    /// <summary>
    /// Says what a device of this plug-in takes and can do. A plug-in that stands for a family of programs asks the one that the device names, and describes itself
    /// when <paramref name="device"/> is null. Reaches no device.
    /// </summary>
    /// <exception cref="FenceConfigurationException">The program that the device names is not there, or does not describe itself.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was signalled.</exception>
    Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
        Task.FromResult(new FenceAgentDescription(AgentType, "", Kind, [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor], Parameters)
        {
            AcceptsOtherParameters = AcceptsOtherParameters,
        });

    /// <summary>
    /// Makes an agent. Reaches no device. Secrets are resolved here once, so that a bad reference is found when the
    /// configuration is read, and again before each action, so that a changed secret takes effect.
    /// </summary>
    /// <exception cref="FenceConfigurationException">A parameter is missing, unknown or out of range; the message names it.</exception>
    IFenceAgent Create(FenceDevice device, ISecretSource secrets);
}
