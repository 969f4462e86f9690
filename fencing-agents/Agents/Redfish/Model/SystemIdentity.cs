namespace Cluster.Fencing.Redfish.Model;

/// <summary>What a machine is known by. Empty where it is not known.</summary>
/// <param name="Uuid">The UUID of its firmware.</param>
/// <param name="SerialNumber">Its serial number.</param>
/// <param name="HostName">The name that its operating system goes by.</param>
internal sealed record SystemIdentity(string Uuid, string SerialNumber, string HostName)
{
    /// <summary>Another number that the vendor stamps on the machine (Dell's service tag, which the machine itself calls its serial number).</summary>
    public string ServiceTag { get; init; } = "";

    public bool IsEmpty => Uuid.Length == 0 && SerialNumber.Length == 0 && HostName.Length == 0;

    /// <summary>What it says, for people; empty when it says nothing.</summary>
    public string Words => string.Join(", ", new[]
    {
        HasUuid ? $"UUID {Uuid}" : "",
        IsSerial(SerialNumber) ? $"serial number {SerialNumber}" : "",
        IsSerial(ServiceTag) && ServiceTag != SerialNumber ? $"service tag {ServiceTag}" : "",
        HostName.Length > 0 ? $"host name {HostName}" : "",
    }.Where(each => each.Length > 0));

    private bool HasUuid => Guid.TryParse(Uuid, out _) && !MachineIdentity.IsPlaceholder(Uuid);

    /// <summary>Whether a machine that says this of itself can be the expected one: everything that is expected is there and equal.</summary>
    public bool Fits(SystemIdentity expected) =>
        (expected.Uuid.Length == 0 || MachineIdentity.AreSame(Uuid, expected.Uuid))
        && (expected.SerialNumber.Length == 0 || SameSerial(SerialNumber, expected.SerialNumber) || SameSerial(ServiceTag, expected.SerialNumber))
        && (expected.HostName.Length == 0 || SameHost(HostName, expected.HostName));

    /// <summary>Whose machine this is, by the rule of all agents.</summary>
    public IdentityVerdict Judge(KnownMachine machine) => MachineIdentity.Judge((this with { HostName = "" }).Words, machine);

    /// <summary>Whether a name, with its domain or without, is this host's.</summary>
    public static bool SameHost(string one, string other)
    {
        static string Short(string name) => name.Split('.')[0];
        return one.Length > 0
            && (one.Equals(other, StringComparison.OrdinalIgnoreCase)
                || (one.Contains('.', StringComparison.Ordinal) != other.Contains('.', StringComparison.Ordinal)
                    && Short(one).Equals(Short(other), StringComparison.OrdinalIgnoreCase)));
    }

    private static bool SameSerial(string one, string other) =>
        IsSerial(one) && one.Trim().Equals(other.Trim(), StringComparison.OrdinalIgnoreCase);

    private static bool IsSerial(string text) => !MachineIdentity.IsPlaceholder(text);
}
