namespace Cluster.Recovery;

/// <summary>A backup that was read and found whole.</summary>
/// <param name="Head">What it says of itself.</param>
/// <param name="State">The replicated state.</param>
/// <param name="Digest">SHA-256 of the file before its last 32 bytes, which hold the same.</param>
public sealed record Backup(BackupHead Head, ReadOnlyMemory<byte> State, ReadOnlyMemory<byte> Digest);
