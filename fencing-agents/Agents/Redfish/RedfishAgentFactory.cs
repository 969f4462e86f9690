namespace Cluster.Fencing.Redfish;

/// <summary>
/// The plug-in <c>redfish</c>: fences by a BMC over Redfish (DMTF DSP0266) with <c>ComputerSystem.Reset</c>. See <see cref="Parameters"/> for what a device sets.
/// </summary>
public sealed class RedfishAgentFactory : IFenceAgentFactory, IServiceAddressing
{
    /// <inheritdoc />
    public string AgentType => "redfish";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => RedfishOptions.Parameters;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        if (device is not null)
        {
            RedfishOptions.TargetsOf(device).Check();
            if (HostText.IsMistypedIp(device.Parameters.GetValueOrDefault("address", "")))
            {
                throw new FenceParameterReader(device).Wrong("address", $"{HostText.MistypedIp}.");
            }

            if (device.Parameters.FirstOrDefault(IsPlaceholder) is { Key: { } name } parameter)
            {
                throw new FenceParameterReader(device).Wrong(
                    name, $"is '{parameter.Value}', a placeholder that many machines report. Leave it out, or use another identity.");
            }
        }

        return Task.FromResult(new FenceAgentDescription(
            AgentType,
            "Switches the power of a machine by its BMC, or by whatever else serves Redfish, and reads the power state back.",
            FenceAgentKind.Power,
            [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
            Parameters)
        {
            CanList = true,
            AsksBeforeOrder = true,
            AlreadyOff = ResumeGuard.Declared(device) ?? AlreadyOff.Trust,
            SwitchedByTarget = device is null ? null : RedfishOptions.TargetsOf(device).SwitchedByTarget(ServiceOf(device)),
        });
    }

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var options = RedfishOptions.From(device);
        options.Password(secrets);
        return new RedfishAgent(options, secrets, TimeProvider.System);
    }

    string IServiceAddressing.ServiceOf(FenceDevice device) => ServiceOf(device);

    // Without the scheme's own port: a BMC is the same one by HTTP and by HTTPS.
    private static string ServiceOf(FenceDevice device)
    {
        var address = device.Parameters.GetValueOrDefault("address", "").Trim().Trim('[', ']').ToUpperInvariant();
        var port = device.Parameters.GetValueOrDefault("port", "").Trim();
        return port is "" or "80" or "443" ? address : $"{address} {port}";
    }

    private static bool IsPlaceholder(KeyValuePair<string, string> parameter) =>
        parameter is { Key: "uuid" or "serialNumber", Value.Length: > 0 } && MachineIdentity.IsPlaceholder(parameter.Value);
}
