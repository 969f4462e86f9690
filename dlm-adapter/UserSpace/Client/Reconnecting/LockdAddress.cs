using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>A lockd's socket and one of its lock spaces, and the defaults for both.</summary>
internal sealed record LockdAddress(string SocketPath, string Space)
{
    public const string DefaultSocket = "/run/lockd/lockd.sock";
    public const string DefaultSpace = "default";
    public const string SocketVariable = "CLUSTER_LOCKD_SOCKET";
    public const string SpaceVariable = "CLUSTER_LOCK_SPACE";

    // From clusterctl lock: the default lock space outside it, and the one that it has put in SpaceVariable.
    private const string ChangeVariable = "CLUSTER_LOCK_SPACE_CHANGE";

    /// <param name="options">What the program has chosen.</param>
    /// <param name="environment">Reads a variable.</param>
    /// <exception cref="ArgumentException">An option is empty, or the lock space is invalid or ambiguous.</exception>
    public static LockdAddress Of(ClusterLocksOptions options, Func<string, string?> environment)
    {
        if (options.Space is "" || options.SocketPath is "")
        {
            throw new ArgumentException("the lock space or lockd's socket path is empty; name one, or leave it null");
        }

        string space = options.Space ?? Read(SpaceVariable) ?? DefaultSpace;
        if (!SpaceNames.IsValid(space))
        {
            throw new ArgumentException($"'{space}' is no name of a lock space; use {SpaceNames.Rule}");
        }

        if (options.Space is null && Read(ChangeVariable)?.Split(' ') is [string outer, string inner] && inner == space)
        {
            throw new ArgumentException(
                $"no lock space was named, and an enclosing 'clusterctl lock --space {inner}' has changed the default from "
                + $"'{outer}', so copies of this program may not exclude each other; set {nameof(options.Space)}");
        }

        return new LockdAddress(options.SocketPath ?? Read(SocketVariable) ?? DefaultSocket, space);

        string? Read(string variable) => environment(variable) is { Length: > 0 } value ? value : null;
    }
}
