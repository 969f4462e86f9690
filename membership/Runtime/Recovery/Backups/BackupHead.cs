using System.Text.Json.Serialization;

namespace Cluster.Recovery;

/// <summary>What a backup says of itself.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Node">The node that gave it.</param>
/// <param name="TakenAt">When.</param>
/// <param name="Index">The last log index whose effect it holds.</param>
/// <param name="Bytes">The length of the state.</param>
public sealed record BackupHead(string Cluster, string Node, DateTimeOffset TakenAt, ulong Index, long Bytes)
{
    /// <summary>Whether the file hides the state's feature level from older releases: see <see cref="BackupFile"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MasksLevel { get; init; }
}
