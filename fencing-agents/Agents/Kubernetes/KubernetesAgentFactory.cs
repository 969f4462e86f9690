namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// The plug-in <c>kubernetes</c>: cordons a node, and, where the configuration allows that proof, cuts it off from its volumes. See
/// <see cref="Parameters"/> for what a device sets.
/// </summary>
public sealed class KubernetesAgentFactory : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "kubernetes";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => KubernetesOptions.Parameters;

    /// <inheritdoc />
    public FenceAgentKind Kind => FenceAgentKind.Fabric;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is not null)
        {
            KubernetesOptions.Check(device);
        }

        var cuts = device is null || device.Parameters.GetValueOrDefault("evidence") == "volumes-detached";
        return Task.FromResult(new FenceAgentDescription(
            AgentType,
            "Cordons a Kubernetes node and cuts it off from its volumes.",
            cuts ? FenceAgentKind.Fabric : FenceAgentKind.Human,
            [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
            Parameters)
        {
            CanList = true,
            SwitchedByTarget = device is null ? null : KubernetesOptions.TargetsOf(device).SwitchedByTarget(
                device.Parameters.GetValueOrDefault("server", "")),
            UnfencesAtJoin = true,
        });
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = KubernetesOptions.From(device);
        options.Token(secrets);
        return new KubernetesAgent(options, secrets);
    }
}
