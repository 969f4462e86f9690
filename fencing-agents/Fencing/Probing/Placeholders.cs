using System.Collections.Frozen;

namespace Cluster.Fencing;

/// <summary>The one list of values that firmware and BMCs report when no UUID or serial number was programmed.</summary>
internal static class Placeholders
{
    private const string Counting = "0123456789012345678901234567890";

    // Letters and digits only, so that "To be filled by O.E.M." and "TO BE FILLED BY OEM" are one entry.
    private static readonly FrozenSet<string> s_texts = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "none", "na", "null", "unknown", "default", "defaultstring", "invalid", "empty", "undefined", "unspecified", "oem", "tbd",
        "notspecified", "notavailable", "notapplicable", "notpresent", "notsettable", "notset", "notdefined", "notprovided",
        "serial", "serialnumber", "noserial", "noserialnumber", "systemserialnumber", "chassisserialnumber",
        "baseboardserialnumber", "boardserialnumber", "productserialnumber", "type1serialnumber", "type2boardserialnumber",
        "noassettag", "noassetinformation", "sys1234567890", "mb1234567890", "bss0123456789",
        "12345678", "123456789", "1234567890", "0123456789", "01234567890", "0123456789ab", "0123456789abcdef",
        "01234567890123456789ab", "9876543210");

    // Most are on the list by which FreeBSD rejects a host's UUID. Each stands for all of its byte orders.
    private static readonly FrozenSet<string> s_uuids = new[]
    {
        "03000200-0400-0500-0006-000700080009", // AMI's template
        "4c4c4544-0000-2010-8020-80c04f202020", // Dell without a service tag
        "12345678-1234-5678-90ab-cddeefaabbcc",
        "00010203-0405-0607-0809-0a0b0c0d0e0f",
        "01234567-8910-1112-1314-151617181920",
        "07090201-0103-0301-0807-060504030201",
        "890e2d14-cacd-45d1-ae66-bc80e8bfeb0f",
        "8e275844-178f-44a8-aceb-a7d7e5178c63",
        "dc698397-fa54-4cf2-82c8-b1b5307a6a7f",
    }.SelectMany(IdentitySpelling.All).ToFrozenSet(StringComparer.Ordinal);

    // Further values belong into these two lists, because 0.7.0 may have stored them as identities.
    private static readonly FrozenSet<string> s_laterTexts = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "oemserial", "systemserialnumb", "serialnumberxxxxxx", "nullstring", "unknow", "eval", "iatpass", "sys9876543210",
        "sn12345", "sn1234567890", "123456789000");

    // From the lists by which FreeBSD, osquery and GLPI reject a UUID, and from firmware sources.
    private static readonly FrozenSet<string> s_laterUuids = new[]
    {
        "01020304-0506-0708-090a-0b0c0d0e0f10", // OpenBMC, while its inventory has no UUID
        "01010101-0101-0101-0101-010101010101",
        "02000100-0300-0400-0005-000600070008",
        "10000000-0000-8000-0040-000000000000",
        "11111111-2222-3333-4444-555555555555",
        "25ef0280-ec82-42b0-8fb6-10adccc67c02", // EDK II's template, copied by many Arm boards
        "8a95d198-7f46-11e5-bf8b-08002704d48e", // another one of Arm boards
        "6ab5b300-538d-1014-9fb5-b0684d007b53",
    }.SelectMany(IdentitySpelling.All).ToFrozenSet(StringComparer.Ordinal);

    public static bool Contains(string text) => IsOld(text) || IsLater(text);

    /// <summary>Whether this is a placeholder that 0.7.0 took for an identity: a device or the ledger may hold it.</summary>
    public static bool MayBeStored(string text) => IsLater(text) && !IsOld(text);

    private static bool IsLater(string text)
    {
        if (IdentitySpelling.Uuid(text) is { } uuid)
        {
            return s_laterUuids.Contains(uuid);
        }

        var bare = new string([.. text.Where(char.IsLetterOrDigit)]);
        return s_laterTexts.Contains(bare)
            || (bare.Length >= 5 && Counting.IndexOf(bare, StringComparison.Ordinal) is 0 or 1)
            || (bare.EndsWith("serialnumber", StringComparison.OrdinalIgnoreCase) && bare.Count(char.IsDigit) < 2);
    }

    private static bool IsOld(string text)
    {
        var bare = new string([.. text.Where(char.IsLetterOrDigit)]);
        if (IdentitySpelling.Uuid(text) is { } uuid)
        {
            return s_uuids.Contains(uuid) || IsFill(uuid) || IdentitySpelling.All(uuid).Any(IsErased);
        }

        return bare.ToUpperInvariant().Distinct().Count() < 2
            || s_texts.Contains(bare)
            || bare.StartsWith("tobefilled", StringComparison.OrdinalIgnoreCase);
    }

    // Fill patterns, and the characters ' ', '0' and 'X'.
    private static bool IsFill(string uuid) =>
        uuid[..2] is "00" or "11" or "55" or "AA" or "FE" or "FF" or "20" or "30" or "58"
        && uuid.AsSpan(2).SequenceEqual(uuid.AsSpan(0, uuid.Length - 2));

    // Erased flash memory behind a first field that the vendor wrote into every unit.
    private static bool IsErased(string uuid) => !uuid.AsSpan(8).ContainsAnyExcept('F');
}
