namespace Cluster.Fencing.Watchdog;

/// <summary>
/// The plug-in <c>watchdog</c>: counts on targets that stop themselves. It needs no device; a target must have said when it joined that an armed watchdog guards it.
/// </summary>
public sealed class WatchdogAgentFactory : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "watchdog";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => WatchdogOptions.Parameters;

    /// <inheritdoc />
    public FenceAgentKind Kind => FenceAgentKind.SelfFencing;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) => Task.FromResult(new FenceAgentDescription(
        AgentType,
        "Waits until the target's own watchdog must have reset it.",
        Kind,
        [FenceAction.Off, FenceAction.On, FenceAction.Monitor],
        Parameters));

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => new WatchdogAgent(WatchdogOptions.From(device), TimeProvider.System);
}
