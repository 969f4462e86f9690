namespace Cluster.Locks.Mastering.Tests.Search;

internal enum InputKind
{
    /// <summary>A message arrives.</summary>
    Receive,

    /// <summary>A generation starts. The argument is the member that has departed, or 0 for the first generation.</summary>
    Start,

    /// <summary>A user requests a mode.</summary>
    Request,

    /// <summary>A user converts a lock to EX.</summary>
    Convert,

    /// <summary>A user cancels what a lock waits for.</summary>
    Cancel,

    /// <summary>A user releases a lock.</summary>
    Release,

    /// <summary>The master begins to move the tree to a member.</summary>
    Move,

    /// <summary>A tick repeats the refused requests.</summary>
    Retry,

    /// <summary>The time for a move's answers passes.</summary>
    GiveUp,

    /// <summary>The time for an unused resource passes.</summary>
    Timeout,

    /// <summary>The member ends. No core gets this input.</summary>
    Restart,
}
