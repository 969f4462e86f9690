namespace Cluster.Fencing;

/// <summary>The values in a <see cref="FenceProbe.SeenIdentity"/>, by kind and without placeholders.</summary>
internal sealed class MachineReport
{
    private const string HostLabel = "host name ";
    private static readonly string[] s_labels = ["serial number ", "service tag ", "serial "];

    private readonly List<string> _uuids = [];
    private readonly List<string> _serials = [];
    private readonly List<string> _hosts = [];
    private readonly HashSet<string> _words = new(StringComparer.Ordinal);

    /// <param name="seen">Values between commas or semicolons, each with or without a label such as "serial number".</param>
    public MachineReport(string seen)
    {
        Note(seen);
        foreach (var part in seen.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            Add(part);
        }
    }

    public bool HasUuid => _uuids.Count > 0;

    public bool HasSerial => _serials.Count > 0;

    /// <summary>Whether the report contains this value, in any spelling.</summary>
    public bool States(string value) => IdentitySpelling.All(value).Any(_words.Contains);

    /// <summary>Whether both reports state a UUID, and not the same one.</summary>
    public bool HasOtherUuidThan(MachineReport other) => Differ(_uuids, other._uuids);

    /// <summary>Whether the reports share a UUID or serial number, and differ in no kind of value that both state.</summary>
    public bool AgreesWith(MachineReport other) =>
        ((HasUuid && other.HasUuid) || (HasSerial && other.HasSerial))
        && !Differ(_uuids, other._uuids)
        && !Differ(_serials, other._serials)
        && !Differ(_hosts, other._hosts);

    // One protocol reports more serial numbers than another, so a longer list alone is no difference.
    private static bool Differ(List<string> one, List<string> other) => !Covers(one, other) && !Covers(other, one);

    private static bool Covers(List<string> all, List<string> some) =>
        some.TrueForAll(value => IdentitySpelling.All(value).Any(all.Contains));

    private void Add(string part)
    {
        if (MachineIdentity.IsPlaceholder(part))
        {
            return;
        }

        // A plug-in labels its values as it likes, so each word may be one.
        var words = part.Split([' ', '='], StringSplitOptions.RemoveEmptyEntries);
        Array.ForEach(words, Note);
        if (part.StartsWith(HostLabel, StringComparison.OrdinalIgnoreCase))
        {
            Keep(_hosts, part[HostLabel.Length..].Split('.')[0]);
        }
        else if (Array.FindAll(words, word => IdentitySpelling.Uuid(word) is not null) is { Length: > 0 } uuids)
        {
            Array.ForEach(uuids, uuid => Keep(_uuids, uuid));
        }
        else
        {
            var label = Array.Find(s_labels, each => part.StartsWith(each, StringComparison.OrdinalIgnoreCase));
            Note(part);
            Keep(_serials, part[(label?.Length ?? part.IndexOf('=', StringComparison.Ordinal) + 1)..]);
        }
    }

    private void Keep(List<string> kind, string value)
    {
        if (MachineIdentity.Meaningful(value).Length > 0)
        {
            kind.Add(IdentitySpelling.Plain(value));
            Note(value);
        }
    }

    private void Note(string value)
    {
        if (MachineIdentity.Meaningful(value).Length > 0)
        {
            _words.Add(IdentitySpelling.Plain(value));
        }
    }
}
