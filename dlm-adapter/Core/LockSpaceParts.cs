namespace Cluster.Locks.Mastering;

/// <summary>The parts of a <see cref="LockSpaceCore"/> that hold its state, for its lender and for audits.</summary>
internal readonly record struct LockSpaceParts(
    LockSpaceView View,
    LocalLocks Locks,
    LockTable Table,
    ResourceDirectory Directory,
    ReliableChannel Channel,
    AnswerReceiver Answers,
    TreeMover Mover);
