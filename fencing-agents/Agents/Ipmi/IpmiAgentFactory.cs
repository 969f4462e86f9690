namespace Cluster.Fencing.Ipmi;

/// <summary>
/// The plug-in <c>ipmi</c>: fences by a BMC over IPMI 2.0 (RMCP+) with cipher suite 17 or 3. See
/// <see cref="Parameters"/> for what a device sets.
/// </summary>
public sealed class IpmiAgentFactory : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "ipmi";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => IpmiOptions.Parameters;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
        device is not null && IpmiOptions.TroubleOf(device) is { } trouble
            ? Task.FromException<FenceAgentDescription>(new FenceConfigurationException(trouble))
            : Task.FromResult(new FenceAgentDescription(
                AgentType,
                "Switches power by a BMC over IPMI 2.0 (RMCP+), with cipher suite 17 or 3.",
                FenceAgentKind.Power,
                [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
                Parameters)
            {
                AsksBeforeOrder = true,
                AlreadyOff = ResumeGuard.Declared(device) ?? AlreadyOff.Trust,
                SwitchedByTarget = device?.Targets.Distinct(StringComparer.Ordinal)
                    .ToDictionary(target => target, IReadOnlyList<string> (_) => [BmcOf(device)], StringComparer.Ordinal),
            });

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = IpmiOptions.From(device);
        IpmiCredentials.Read(options, secrets);
        return new IpmiAgent(options, secrets);
    }

    private static string BmcOf(FenceDevice device)
    {
        var read = new FenceParameterReader(device);
        return $"{read.Optional("address", "").Trim().ToUpperInvariant()}:{read.Optional("port", "623")}";
    }
}
