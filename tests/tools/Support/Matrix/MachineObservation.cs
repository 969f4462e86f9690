namespace Cluster.Tests.Support.Matrix;

/// <summary>What was done to one machine, and what its users see. The product's state can only take an excuse away.</summary>
public sealed record MachineObservation(string Name)
{
    /// <summary>It only votes.</summary>
    public bool IsArbiter { get; init; }

    /// <summary>The fault that struck it, even if that has passed.</summary>
    public FaultKind Fault { get; init; }

    /// <summary>The fault still has its effect.</summary>
    public bool FaultLasts { get; init; }

    /// <summary>It has power, whether or not it hangs.</summary>
    public bool IsOn { get; init; } = true;

    /// <summary>The operator has stopped or silenced it, and has not started it again.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The operator has stopped its <c>lockd</c>.</summary>
    public bool IsLockdStopped { get; init; }

    /// <summary>The operator has drained it.</summary>
    public bool IsDrained { get; init; }

    /// <summary>The operator has put it into maintenance.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>That took effect before it had prepared.</summary>
    public bool IsUnprepared { get; init; }

    /// <summary>It ran the service when the work began.</summary>
    public bool HadService { get; init; }

    /// <summary>The operator has stopped what a condition of the service checks here.</summary>
    public bool LacksCondition { get; init; }

    /// <summary>It is new, and has never joined, or the fault struck between its join and its promotion.</summary>
    public bool HasNoVote { get; init; }

    /// <summary>The votes that the operator has given it.</summary>
    public int Votes { get; init; } = 1;

    /// <summary>It has booted since the fault struck, here or elsewhere, or had no vote yet after a cold start.</summary>
    public bool HasBootedSinceFault { get; init; }

    /// <summary>The operator has pointed its fence device at another address, where it was never seen on.</summary>
    public bool HasUnprovenDevice { get; init; }

    /// <summary>That happened while the former address was being used to fence it.</summary>
    public bool WasRedefinedDuringFence { get; init; }

    /// <summary>The operator has asked for it to be fenced.</summary>
    public bool IsFenceRequested { get; init; }

    /// <summary>The operator has shut it down, and its supervisor did not live to finish its stop.</summary>
    public bool WentDownUnsupervised { get; init; }

    /// <summary>The operator has switched it off and confirmed that, as the status advised.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>A fence device has powered it off while it ran.</summary>
    public bool WasPoweredOff { get; init; }

    /// <summary>By then, no drain or maintenance had succeeded, or had reached its node.</summary>
    public bool WasPoweredOffBeforeWork { get; init; }

    /// <summary>The cluster was in two-node mode then, even if it has grown since.</summary>
    public bool WasPoweredOffAsOneOfTwo { get; init; }

    /// <summary>Beside the cell's fault, its fence device did not answer for a while.</summary>
    public bool HadSilentDevice { get; init; }

    /// <summary>A client on it was granted each of a number of unused names.</summary>
    public bool TakesLocks { get; init; }

    /// <summary>The lock that its client held before the work is neither in that client's use, nor to be had by others.</summary>
    public bool IsOwnLockStuck { get; init; }

    /// <summary>A name for which a client on it waits far longer than any holds it, while later requests are granted.</summary>
    public string? UnansweredLock { get; init; }

    /// <summary>A name for which a client on it waits as long, and which no other client gets either.</summary>
    public string? OwnerlessLock { get; init; }

    /// <summary>The client of its own lock still runs, and its <c>lockd</c> has died and can't start again.</summary>
    public bool HasOutlivedLockd { get; init; }

    /// <summary>The service runs on it, and the machine does not hang.</summary>
    public bool RunsService { get; init; }

    /// <summary>Whether its status says healthy; null if it gives none.</summary>
    public bool? SaysHealthy { get; init; }

    /// <summary>The causes for which its status tells an operator what to do.</summary>
    public IReadOnlyList<string> Advises { get; init; } = [];

    /// <summary>It takes no part in the cluster, because of the operator or the fault.</summary>
    public bool IsAbsent => IsStopped || (FaultLasts && Fault is FaultKind.PowerLoss or FaultKind.Blackout or FaultKind.Hang
        or FaultKind.Cut or FaultKind.OneWayCut or FaultKind.HungDisk or FaultKind.DaemonDeath or FaultKind.DaemonHang);

    /// <summary>The operator expects it to carry locks and services.</summary>
    public bool IsOnDuty => !IsArbiter && !IsStopped && !IsDrained;

    /// <summary>Nothing is wrong with it that could keep it from working.</summary>
    public bool IsSound => !FaultLasts || Fault is FaultKind.DeadBmc or FaultKind.ClientPause;
}
