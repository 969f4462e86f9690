namespace Cluster.Locks.Tests.Restarts;

/// <summary>One thing that can happen next.</summary>
/// <param name="Name">What happens.</param>
/// <param name="Take">Makes it happen.</param>
/// <param name="IsOwed">
/// The product does it by itself. Faults and the acts of a client, which may be paused, are not owed.
/// </param>
/// <param name="Subject">The effect that it is about, if any.</param>
internal readonly record struct RestartStep(string Name, Action Take, bool IsOwed = true, object? Subject = null);
