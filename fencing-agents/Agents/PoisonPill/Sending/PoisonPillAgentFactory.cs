namespace Cluster.Fencing.PoisonPill;

/// <summary>The plug-in <c>poison-pill</c>: leaves targets a message on shared block devices that makes them stop themselves.</summary>
/// <param name="cluster">The cluster's id: devices of another are refused.</param>
/// <param name="node">This node's name: the sender.</param>
public sealed class PoisonPillAgentFactory(string cluster, string node) : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "poison-pill";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => PillOptions.Parameters;

    /// <inheritdoc />
    public FenceAgentKind Kind => FenceAgentKind.SelfFencing;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) => Task.FromResult(new FenceAgentDescription(
        AgentType,
        "Writes a poison pill for the target to shared block devices, and waits until it must have stopped itself.",
        Kind,
        [FenceAction.Off, FenceAction.On, FenceAction.Monitor],
        Parameters)
    {
        CanList = true,
    });

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets) =>
        new PoisonPillAgent(PillOptions.From(device), cluster, node, static path => DirectDevice.Open(path), TimeProvider.System);
}
