namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Deliberate faults, for tests only.</summary>
internal enum PosixMutation
{
    None,

    /// <summary>A dead node's locks pass on when the group stops, as with dlm_controld.</summary>
    FreedBeforeFence,

    /// <summary>A new generation does not claim the locks in the ledger.</summary>
    LocksForgotten,

    /// <summary>A new generation does not ask again for undecided records.</summary>
    WaitersForgotten,

    /// <summary>Answers are written before they are stored.</summary>
    AnswersBeforeJournal,

    /// <summary>A successor takes the last answers for written.</summary>
    LastAnswersNotRepeated,

    /// <summary>The head of a line is answered as soon as it is ready.</summary>
    AnswersOneByOne,

    /// <summary>A line is answered from its end.</summary>
    AnswersOutOfOrder,

    /// <summary>An unlock is answered before its master has seen it.</summary>
    UnlockAnsweredEarly,

    /// <summary>A lock that is split is released before its remainders are taken.</summary>
    ReleasedBeforeRemainders,

    /// <summary>A killed process's request goes on waiting.</summary>
    CloseKeepsWaiters,
}
