namespace Cluster.Fencing.Webhook;

/// <summary>
/// The plug-in <c>webhook</c>: has a web service of the operator's stop the target, by signed requests, and asks it until it says that
/// the target is off. See <see cref="Parameters"/> for what a device sets.
/// </summary>
public sealed class WebhookAgentFactory : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "webhook";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => WebhookOptions.Parameters;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is not null)
        {
            WebhookOptions.TargetsOf(device).Check();
            if (Uri.TryCreate(device.Parameters.GetValueOrDefault("url"), UriKind.Absolute, out var url)
                && HostText.IsMistypedIp(url.Host))
            {
                throw new FenceParameterReader(device).Wrong("url", $"has a host that {HostText.MistypedIp}.");
            }
        }

        var isFabric = device?.Parameters.GetValueOrDefault("effect") == "fabric";
        return Task.FromResult(new FenceAgentDescription(
            AgentType,
            "Asks a web service to stop the target, with signed requests.",
            isFabric ? FenceAgentKind.Fabric : FenceAgentKind.Power,
            [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
            Parameters)
        {
            UnfencesAtJoin = isFabric,
            OffMustFinish = isFabric,
            AlreadyOff = ResumeGuard.Declared(device) ?? AlreadyOff.Trust,
        });
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = WebhookOptions.From(device);
        options.Secret(secrets);
        return new WebhookAgent(options, secrets);
    }
}
