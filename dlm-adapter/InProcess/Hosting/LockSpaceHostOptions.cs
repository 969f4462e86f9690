using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>How to run a member of a lock space.</summary>
internal sealed record LockSpaceHostOptions
{
    /// <summary>The space's and the group's name.</summary>
    public required string Name { get; init; }

    /// <summary>Who masters resources.</summary>
    public required MasteringPolicy Policy { get; init; }

    /// <summary>See <see cref="LockSpaceOptions.Abilities"/>.</summary>
    public Abilities Abilities { get; init; } = Abilities.All;

    /// <summary>See <see cref="GroupJoinOptions.Kind"/>. The managers never share a space: only lockd has sessions.</summary>
    public string Kind { get; init; } = "in-process";

    /// <summary>See <see cref="GroupJoinOptions.RequiresKind"/>.</summary>
    public bool RequiresKind { get; init; }

    /// <summary>Returns the node's load in percent.</summary>
    public Func<int> MeasureLoad { get; init; } = NodeLoad.OfThisMachine.Measure;

    /// <summary>The weakest evidence on which the group goes on without a member's node.</summary>
    public required Evidence RequiredEvidence { get; init; }

    /// <summary>What other members are told instead of the network's own address; null: that address.</summary>
    public string? Advertise { get; init; }

    /// <summary>Members on this link are reached without the network, which must then serve this member alone.</summary>
    public InProcess.InMemoryLink? Link { get; init; }

    /// <summary>How many bytes a value block has; the same at all members.</summary>
    public int ValueBlockSize { get; init; } = 32;

    /// <summary>Users come and go while this member stays, so their persistent locks can outlive them.</summary>
    public bool KeepsOrphans { get; init; }

    /// <summary>Reports to all holders, with the reason, that their locks are lost. Called outside the gate.</summary>
    public Action<LockSpaceHost, string> EndHolders { get; init; } = static (host, reason) => host.End(reason);

    /// <summary>With one, the member takes interim generations.</summary>
    public ITestimonyStore? Testimonies { get; init; }

    /// <summary>With one, the member keeps a lock summary, and publishes it during maintenance. The host disposes it.</summary>
    public ISummaryStore? Summaries { get; init; }

    /// <summary>It publishes its summary outside maintenance too, so it is set aside as soon as its node is suspect.</summary>
    public bool PublishesAlways { get; init; }

    /// <summary>Called with the reason when the member is set aside: hand its locks to a successor, and dispose it.</summary>
    public Action<string>? OnSetAside { get; init; }

    /// <summary>See <see cref="GroupJoinOptions.GraceAfterExit"/>.</summary>
    public TimeSpan GraceAfterExit { get; init; }

    /// <summary>See <see cref="GroupJoinOptions.Holders"/>.</summary>
    public HolderPolicy? Holders { get; init; }

    /// <summary>How long a request waits before it searches for a deadlock; <see cref="WaitTerms.Never"/>: it does not.</summary>
    public TimeSpan DeadlockInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>See <see cref="LockSpaceOptions.Weight"/>.</summary>
    public int Weight { get; init; } = 1;

    /// <summary>Trees of resources go to the member that uses them most.</summary>
    public bool MovesTrees { get; init; } = true;

    /// <summary>Its network serves other lock spaces too, so the loop must not wait for this one.</summary>
    public bool SharesLoop { get; init; }

    /// <summary>Where to log.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>The time in which requests time out; null: real time.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The lease's clock.</summary>
    public Func<MonotonicTime> Clock { get; init; } = static () => BootTime.Now;
}
