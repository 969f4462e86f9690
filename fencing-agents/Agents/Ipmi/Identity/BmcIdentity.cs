namespace Cluster.Fencing.Ipmi.Identity;

/// <summary>What a BMC says of the machine that it is built into.</summary>
internal sealed class BmcIdentity
{
    // What the maker of many firmwares leaves there when the maker of the machine sets none.
    private static readonly Guid UnsetGuid = new("03000200-0400-0500-0006-000700080009");

    private const string Between = ", ";

    // The three orders of bytes in which BMCs give the system's GUID: as in RFC 4122, as SMBIOS stores it, and as IPMI asks for.
    private readonly Guid[] _guids;
    private readonly string[] _serials;

    private BmcIdentity(byte[] guid, string[] serials, bool serialsWereRead)
    {
        _guids = IsGuid(guid) ? [new Guid(guid, bigEndian: true), new Guid(guid), Reversed(guid)] : [];
        _serials = serials;
        IsWhole = serialsWereRead;
    }

    /// <summary>Whether the inventory was read too, so that the BMC has told all it knows.</summary>
    public bool IsWhole { get; }

    /// <summary>From the bytes of the system's GUID (empty when there is none) alone: the inventory was not read, and may hold a serial number that settles it.</summary>
    public static BmcIdentity From(byte[] guid) => new(guid, [], serialsWereRead: false);

    /// <summary>From the bytes of the system's GUID (empty when there is none) and the serial numbers of its FRU inventory.</summary>
    public static BmcIdentity From(byte[] guid, IEnumerable<string> serials) =>
        new(guid, [.. serials.Select(Canonical).Where(IsSerial).Distinct(StringComparer.Ordinal)], serialsWereRead: true);

    /// <summary>Whether the bytes are a GUID at all: some BMCs give zeros, ones, or what their firmware's maker left there.</summary>
    public static bool IsGuid(ReadOnlySpan<byte> bytes) =>
        bytes.Length == 16
        && bytes.ContainsAnyExcept((byte)0x00)
        && bytes.ContainsAnyExcept((byte)0xFF)
        && new Guid(bytes) != UnsetGuid && new Guid(bytes, bigEndian: true) != UnsetGuid;

    /// <summary>Whether a known identity is no GUID, so that it can only be compared with serial numbers.</summary>
    public static bool MayBeSerial(string known) => !Guid.TryParse(known.Trim(), out _);

    /// <summary>Whether nothing was said.</summary>
    public bool IsEmpty => _guids.Length == 0 && _serials.Length == 0;

    /// <summary>
    /// Whether this is the machine that is known by these identities, in any spelling. Good when one of them is the same; bad when none
    /// is although something of the same kind was there to compare; else unknown.
    /// </summary>
    public ProbeVerdict Compare(IReadOnlyList<string> known)
    {
        var comparable = false;
        foreach (var identity in known)
        {
            if (Guid.TryParse(identity.Trim(), out var guid))
            {
                if (_guids.Contains(guid))
                {
                    return ProbeVerdict.Good;
                }

                comparable |= _guids.Length > 0 && guid != Guid.Empty && guid != UnsetGuid;
            }
            else if (Canonical(identity) is var serial && IsSerial(serial))
            {
                if (_serials.Contains(serial, StringComparer.Ordinal))
                {
                    return ProbeVerdict.Good;
                }

                comparable |= _serials.Length > 0;
            }
        }

        return comparable ? ProbeVerdict.Bad : ProbeVerdict.Unknown;
    }

    /// <summary>For the operator: the GUID as the system itself would most likely spell it, and the serial numbers.</summary>
    public override string ToString() => string.Join(Between, (string[])[.. Spelling(), .. _serials]);

    /// <summary>The GUID and serial numbers in what <see cref="ToString"/> gave.</summary>
    public static string[] Parts(string told) => told.Split(Between, StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<string> Spelling()
    {
        if (_guids.Length > 0)
        {
            yield return Array.Find(_guids, LooksRight) is { } guid && guid != Guid.Empty ? guid.ToString() : _guids[0].ToString();
        }
    }

    // A version from 1 to 5, as systems have it, and the variant of RFC 4122.
    private static bool LooksRight(Guid guid) => guid.Version is >= 1 and <= 5 && guid.Variant is >= 0x8 and <= 0xB;

    private static Guid Reversed(ReadOnlySpan<byte> bytes)
    {
        var reversed = bytes.ToArray();
        Array.Reverse(reversed);
        return new Guid(reversed, bigEndian: true);
    }

    private static string Canonical(string serial) => serial.Trim().ToUpperInvariant();

    private static bool IsSerial(string serial) => MachineIdentity.Meaningful(serial).Length > 0;
}
