namespace Cluster.Fencing.Webhook;

/// <summary>A target's power, from the answers for each of its plugs.</summary>
/// <param name="Power">On while any plug is; off when all are.</param>
/// <param name="HasSupplyOff">Whether it is on although not every plug is.</param>
/// <param name="Detail">What the service added.</param>
internal sealed record HookStatus(PowerState Power, bool HasSupplyOff, string Detail)
{
    public static HookStatus Of(List<HookAnswer> answers)
    {
        var power = answers.Exists(answer => answer.Power == "on") ? PowerState.On
            : answers.TrueForAll(answer => answer.Power == "off") ? PowerState.Off
            : PowerState.Unknown;
        return new HookStatus(
            power,
            power == PowerState.On && answers.Exists(answer => answer.Power != "on"),
            string.Join(' ', answers.Select(answer => answer.Detail).Distinct(StringComparer.Ordinal)).Trim());
    }
}
