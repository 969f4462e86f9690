namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>Mutants of the exchange between a client, its lockd and the daemon.</summary>
public enum ReplayFault
{
    None,

    /// <summary>The client has itself released from the former member before the next has its locks.</summary>
    ReleasedBeforeReplayed,

    /// <summary>The next lockd does not register the client as a holder, which a second restart reveals.</summary>
    NotRegistered,

    /// <summary>The client replays a converting lock in the mode that it held.</summary>
    ConversionForgotten,

    /// <summary>The client replays a sub-lock as a root.</summary>
    ParentForgotten,
}
