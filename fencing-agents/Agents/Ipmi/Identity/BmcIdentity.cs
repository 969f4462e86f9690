namespace Cluster.Fencing.Ipmi.Identity;

/// <summary>What a BMC reports of the machine that it is built into, without placeholders.</summary>
internal sealed class BmcIdentity
{
    private readonly string[] _values;
    private readonly string[] _boardSerials;
    private readonly string[] _canned;

    private BmcIdentity(byte[] guid, string[] serials, string[] boardSerials, bool isWhole, string[] reported)
    {
        _canned = [.. reported.Append(Convert.ToHexString(guid)).Where(Placeholders.MayBeStored).Select(IdentitySpelling.Plain)];
        _values = IsGuid(guid) ? [Spelling(guid), .. serials] : serials;
        _boardSerials = boardSerials;
        IsWhole = isWhole;
    }

    /// <summary>Whether the inventory was read too, so that the BMC has reported all it knows.</summary>
    public bool IsWhole { get; }

    /// <summary>Whether nothing was reported.</summary>
    public bool IsEmpty => _values.Length == 0;

    /// <summary>From the bytes of the system's GUID (empty when there is none) alone: the inventory was not read.</summary>
    public static BmcIdentity From(byte[] guid) => new(guid, [], [], isWhole: false, []);

    /// <summary>From the bytes of the system's GUID (empty when there is none) and the serial numbers of its FRU inventory.</summary>
    /// <param name="guid">The GUID.</param>
    /// <param name="serials">All serial numbers.</param>
    /// <param name="boardSerial">The board's, which no neighbour shares. Without one, the others are the best there is.</param>
    public static BmcIdentity From(byte[] guid, IEnumerable<string> serials, string boardSerial = "")
    {
        string[] reported = [.. serials];
        string[] all = [.. reported.Select(Canonical).Where(serial => serial.Length > 0).Distinct(StringComparer.Ordinal)];
        return new(guid, all, Canonical(boardSerial) is { Length: > 0 } board ? [board] : all, isWhole: true, reported);
    }

    /// <summary>Whether the bytes are a GUID and no placeholder.</summary>
    public static bool IsGuid(ReadOnlySpan<byte> bytes) =>
        bytes.Length == 16 && !MachineIdentity.IsPlaceholder(Convert.ToHexString(bytes));

    /// <summary>Whether a known identity is no GUID, so that it can only be compared with serial numbers.</summary>
    public static bool MayBeSerial(string known) => !Guid.TryParse(known.Trim(), out _);

    /// <summary>Whose machine this is.</summary>
    public IdentityVerdict Judge(KnownMachine machine) => MachineIdentity.Judge(ToString(), machine, _boardSerials);

    /// <summary>
    /// Whether this is the machine that is known by these identities, other nodes aside. A placeholder that 0.7.0 accepted
    /// as a device's <c>identity</c> still matches itself.
    /// </summary>
    public ProbeVerdict Compare(IReadOnlyList<string> known) =>
        known.SelectMany(IdentitySpelling.All).Intersect(_canned, StringComparer.Ordinal).Any()
            ? ProbeVerdict.Good
            : Judge(new KnownMachine(known, "", [])).Verdict;

    /// <summary>For the operator: the GUID as the system itself would most likely spell it, and the serial numbers.</summary>
    public override string ToString() => string.Join(", ", _values);

    // BMCs use three byte orders: that of RFC 4122, of SMBIOS, and of IPMI.
    private static string Spelling(byte[] bytes)
    {
        Guid[] orders = [new(bytes, bigEndian: true), new(bytes), new([.. Enumerable.Reverse(bytes)], bigEndian: true)];
        return orders.FirstOrDefault(LooksRight, orders[0]).ToString();
    }

    // A version from 1 to 5, as systems have it, and the variant of RFC 4122.
    private static bool LooksRight(Guid guid) => guid.Version is >= 1 and <= 5 && guid.Variant is >= 0x8 and <= 0xB;

    private static string Canonical(string serial) => MachineIdentity.Meaningful(serial).ToUpperInvariant();
}
