namespace Cluster.Locks.UserSpace.Server;

/// <summary>A call and the session that it opens, which may outlast it.</summary>
/// <param name="caller">Who made it.</param>
/// <param name="spaceName">The lock space that it asks for.</param>
/// <param name="link">Its messages.</param>
/// <param name="lease">Its lease, if the client is off the node.</param>
internal sealed class GrpcCall(GrpcCaller caller, string spaceName, CallLink link, LeasedLink? lease)
{
    public GrpcCaller Caller => caller;

    public string SpaceName => spaceName;

    public CallLink Link => link;

    public LeasedLink? Lease => lease;

    /// <summary>See <see cref="NamedCalls.KeyOf"/>.</summary>
    public ulong Key { get; init; }

    /// <summary>Its session's identity, once that is known.</summary>
    public (ulong Member, ulong Scope, ulong Number)? Session { get; set; }

    /// <summary>Set when lockd has finished with the session.</summary>
    public TaskCompletionSource Served { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
