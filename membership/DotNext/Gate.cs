namespace Cluster.DotNext;

/// <summary>What must be done outside the <see cref="Gate"/>, because it calls DotNext or the owner.</summary>
[Flags]
internal enum Errands
{
    None = 0,

    /// <summary>Writes or messages wait for the owner.</summary>
    Output = 1,

    /// <summary>The status has changed, or committed entries or reads wait for the owner.</summary>
    News = 2,

    /// <summary>DotNext's leader is to begin its next round of replication now.</summary>
    Round = 4,

    /// <summary>DotNext's leader is to step down.</summary>
    Resign = 8,

    /// <summary>Requests, other voters or another timing wait for the <see cref="Driver"/>.</summary>
    Drive = 16,
}

/// <summary>
/// The one lock between the owner's thread and DotNext's. Neither DotNext nor the owner is called while it is held, so it can't
/// take part in a deadlock. It is not entered twice.
/// </summary>
/// <param name="clock">The boot-time clock.</param>
/// <param name="run">Does what was asked for, on the thread that has just left.</param>
internal sealed class Gate(Func<MonotonicTime> clock, Action<Errands> run)
{
    private readonly Lock _lock = new();
    private Errands _errands;

    /// <summary>When the gate was entered. Greater at every entry, so it also orders what happens.</summary>
    public MonotonicTime Now { get; private set; } = MonotonicTime.DistantPast;

    public Scope Enter()
    {
        _lock.Enter();
        Now = MonotonicTime.Max(clock(), new MonotonicTime(Now.Nanoseconds + 1));
        return new Scope(this);
    }

    public void Ask(Errands errands) => _errands |= errands;

    private void Exit()
    {
        Errands errands = _errands;
        _errands = Errands.None;
        _lock.Exit();
        if (errands != Errands.None)
        {
            run(errands);
        }
    }

    public readonly ref struct Scope(Gate gate)
    {
        public void Dispose() => gate.Exit();
    }
}
