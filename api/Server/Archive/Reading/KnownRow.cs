namespace Cluster.Api.Archive.Reading;

/// <summary>What the cluster itself remembers of the archive: whoever can change the database can't change this.</summary>
/// <param name="Archive">Which archive it was.</param>
/// <param name="Row">A row that was the newest one once.</param>
/// <param name="Hash">The hash of that row.</param>
public sealed record KnownRow(string Archive, long Row, ReadOnlyMemory<byte> Hash);
