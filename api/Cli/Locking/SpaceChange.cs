namespace Cluster.Api.Cli.Locking;

/// <summary>
/// The command gets its lock's space in the variable from which clients also take their default. With <c>--space</c> the same
/// program would thus lock elsewhere than without the wrapper. A second variable lets clients see that: it has the default
/// outside all wrappers, a blank, and the lock space that has replaced it.
/// </summary>
internal static class SpaceChange
{
    public const string Variable = "CLUSTER_LOCK_SPACE_CHANGE";

    /// <summary>The default that a wrapper has replaced by <paramref name="inherited"/>; null if none has.</summary>
    public static string? Replaced(string inherited, Func<string, string?> environment) =>
        environment(Variable)?.Split(' ') is [string outer, string inner] && inner == inherited ? outer : null;

    /// <summary>The variable for a command under a lock in <paramref name="space"/>; null if that is the default.</summary>
    public static string? For(string space, string inherited, Func<string, string?> environment) =>
        (Replaced(inherited, environment) ?? inherited) is var outer && outer != space ? $"{outer} {space}" : null;
}
