using System.Net;

namespace Cluster.Transport;

/// <summary>What a <see cref="NameCache"/> knows of a host name.</summary>
/// <param name="Host">The name.</param>
/// <param name="Addresses">The last good answer; empty if there was none.</param>
/// <param name="Duration">How long the last lookup took, or the running one has taken if that is longer.</param>
/// <param name="HasFailed">Whether the last lookup failed.</param>
/// <param name="IsInUse">Whether it is kept fresh, or was asked for lately.</param>
public sealed record NameStatus(string Host, IReadOnlyList<IPAddress> Addresses, TimeSpan Duration, bool HasFailed, bool IsInUse);
