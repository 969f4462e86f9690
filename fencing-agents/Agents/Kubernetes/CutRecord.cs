namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// The attachments that were checked before a node was tainted. It is kept on the node, so that another executor can finish the
/// cut after they have gone.
/// </summary>
/// <param name="Since">The <c>timeAdded</c> of the taint that it belongs to. Under any other taint it proves nothing.</param>
/// <param name="Attachments">The attachments.</param>
internal sealed record CutRecord(string Since, IReadOnlyList<Attachment> Attachments)
{
    /// <summary>The annotation's value.</summary>
    public string Text => string.Join(',', [Since, .. Attachments.Select(each => $"{each.Driver}/{each.Name}/{each.Volume}")]);

    /// <summary>The record of a cut that begins now.</summary>
    public static CutRecord Begin() => new(KubeApi.Timestamp(DateTimeOffset.UtcNow), []);

    /// <summary>Reads the annotation; null when it is missing or damaged.</summary>
    public static CutRecord? Parse(string text)
    {
        var parts = text.Split(',');
        string[][] entries = [.. parts.Skip(1).Select(entry => entry.Split('/'))];
        return parts[0].Length > 0 && entries.Length > 0 && entries.All(entry => entry.Length == 3)
            ? new CutRecord(parts[0], [.. entries.Select(entry => new Attachment(entry[0], entry[1], entry[2]))])
            : null;
    }
}
