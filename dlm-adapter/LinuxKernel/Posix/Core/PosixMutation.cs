namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Deliberate faults, for tests only.</summary>
[Flags]
internal enum PosixMutation
{
    None = 0,

    /// <summary>A dead node's locks pass on when the group stops, as with dlm_controld.</summary>
    FreedBeforeFence = 1 << 0,

    /// <summary>A new generation does not claim the locks in the ledger.</summary>
    LocksForgotten = 1 << 1,

    /// <summary>A new generation does not ask again for undecided records.</summary>
    WaitersForgotten = 1 << 2,

    /// <summary>Answers are written before they are stored.</summary>
    AnswersBeforeJournal = 1 << 3,

    /// <summary>A successor takes the last answers for written.</summary>
    LastAnswersNotRepeated = 1 << 4,

    /// <summary>The head of a line is answered as soon as it is ready.</summary>
    AnswersOneByOne = 1 << 5,

    /// <summary>A line is answered from its end.</summary>
    AnswersOutOfOrder = 1 << 6,

    /// <summary>An unlock is answered before its master has seen it.</summary>
    UnlockAnsweredEarly = 1 << 7,

    /// <summary>A lock that is split is released before its remainders are taken.</summary>
    ReleasedBeforeRemainders = 1 << 8,

    /// <summary>A killed process's request goes on waiting.</summary>
    CloseKeepsWaiters = 1 << 9,
}
