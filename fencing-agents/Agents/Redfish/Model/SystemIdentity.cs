namespace Cluster.Fencing.Redfish.Model;

/// <summary>What a machine is known by. Empty where it is not known.</summary>
/// <param name="Uuid">The UUID of its firmware.</param>
/// <param name="SerialNumber">Its serial number.</param>
/// <param name="HostName">The name that its operating system goes by.</param>
internal sealed record SystemIdentity(string Uuid, string SerialNumber, string HostName)
{
    private static readonly string[] s_noSerials =
        ["none", "n/a", "na", "unknown", "default string", "not specified", "not available", "to be filled by o.e.m.", "system serial number", "empty"];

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

    private bool HasUuid => UuidBytes(Uuid) is not null;

    /// <summary>Whether the machine says enough of itself to be told from another one.</summary>
    public bool CanBeTold => HasUuid || IsSerial(SerialNumber) || IsSerial(ServiceTag);

    /// <summary>Whether a machine that says this of itself can be the expected one: everything that is expected is there and equal.</summary>
    public bool Fits(SystemIdentity expected) =>
        (expected.Uuid.Length == 0 || SameUuid(Uuid, expected.Uuid))
        && (expected.SerialNumber.Length == 0 || SameSerial(SerialNumber, expected.SerialNumber) || SameSerial(ServiceTag, expected.SerialNumber))
        && (expected.HostName.Length == 0 || SameHost(HostName, expected.HostName));

    /// <summary>Whether one of the things that a node says of itself is said here too.</summary>
    public bool IsOneOf(IEnumerable<string> known) =>
        known.Any(each => SameUuid(Uuid, each) || SameSerial(SerialNumber, each) || SameSerial(ServiceTag, each));

    /// <summary>Whether a name, with its domain or without, is this host's.</summary>
    public static bool SameHost(string one, string other)
    {
        static string Short(string name) => name.Split('.')[0];
        return one.Length > 0
            && (one.Equals(other, StringComparison.OrdinalIgnoreCase)
                || (one.Contains('.', StringComparison.Ordinal) != other.Contains('.', StringComparison.Ordinal)
                    && Short(one).Equals(Short(other), StringComparison.OrdinalIgnoreCase)));
    }

    // SMBIOS 2.6 wrote the first three fields of a UUID the other way round; firmware and BMC of one machine need not agree on it.
    private static bool SameUuid(string one, string other) =>
        UuidBytes(one) is { } first && UuidBytes(other) is { } second
        && (first.SequenceEqual(second) || new Guid(first, bigEndian: true).ToByteArray().SequenceEqual(second));

    private static byte[]? UuidBytes(string text) =>
        Guid.TryParse(text, out var uuid) && uuid != Guid.Empty && uuid != Guid.AllBitsSet ? uuid.ToByteArray(bigEndian: true) : null;

    private static bool SameSerial(string one, string other) =>
        IsSerial(one) && one.Trim().Equals(other.Trim(), StringComparison.OrdinalIgnoreCase);

    private static bool IsSerial(string text)
    {
        var serial = text.Trim();
        return serial.Length > 0 && serial.Any(each => each is not ('0' or ' ' or '.' or '-'))
            && !s_noSerials.Contains(serial, StringComparer.OrdinalIgnoreCase);
    }
}
