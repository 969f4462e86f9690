using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Worlds;

/// <summary>What a seed decides before the world begins.</summary>
internal sealed partial class SeedPlan
{
    /// <summary>More node numbers than any seed uses up.</summary>
    private const int MostNumbers = 300;

    private static readonly string[] s_groups = ["in-process", "user-space"];
    private readonly Evidence _userSpaceEvidence;

    /// <param name="seed">Decides everything.</param>
    /// <param name="guarded">Whether machines have watchdogs; null leaves it to the seed.</param>
    public SeedPlan(ulong seed, bool? guarded = null)
    {
        Seed = seed;
        RandomStream random = new((seed * 0xD1342543DE82EF95UL) ^ 0x2545F4914F6CDD1DUL);
        double kind = random.Between(0, 1);
        RandomStream more = new((seed * 0x9E6C63D0876A9A47UL) ^ 0xE220A8397B1DCDAFUL);
        Class = kind < 0.01 ? SeedClass.Quiet : kind < 0.04 ? SeedClass.Links : kind < 0.12 ? SeedClass.Stalls : Draw(more);
        // Chosen by the seed's number, so that all other worlds keep their random draws.
        Class = (seed % 96) switch
        {
            _ when HasOnlySlowLockLinks => SeedClass.MemberSwarm,
            _ when HasSessions => seed % 2 == 1 ? SeedClass.Disturbances : SeedClass.MemberSwarm,
            20 or 68 => SeedClass.MemberFaults,
            44 => SeedClass.LogStalls,
            92 => SeedClass.MemberSwarm,
            76 => SeedClass.Restarts,
            _ when HasTolerance && seed % 2 == 1 => SeedClass.Disturbances,

            // Real lock managers meet their own faults more often. Hundreds of nodes without one would only cost time.
            _ when HasLocks && seed % 8 == 1 => SeedClass.MemberSwarm,
            _ when HasLocks && seed % 16 == 3 => SeedClass.MemberFaults,
            _ when HasLocks && seed % 32 == 11 => SeedClass.Restarts,
            _ when (HasLocks || HasTolerance) && Class == SeedClass.Many => SeedClass.Swarm,
            _ => Class,
        };

        // A few of these worlds, by their numbers: all others are what they were.
        ReplacesDisks = Class is SeedClass.Swarm or SeedClass.Shifts && (seed % 30) is 0 or 12;
        ReadsState = Class is SeedClass.Swarm or SeedClass.Shifts && seed % 10 == 6;
        NodeCount = random.Chance(0.6) ? 3 : 5;
        NodeCount = Class is SeedClass.TwoNodes or SeedClass.Standoffs || (Class == SeedClass.Restarts && seed % 288 == 172) ? 2 : NodeCount;
        NodeCount = Class == SeedClass.Disturbances && seed % 10 == 1 && !HasSessions ? 2 : NodeCount;
        Timing = (random.Chance(0.65) ? MembershipTiming.Lan : MembershipTiming.Fast) with
        {
            StartupGrace = TimeSpan.FromSeconds(random.Between(1, 4)),
        };
        Timing = HasTolerance ? TolerancePlan.Apply(Timing, seed, Class) : Timing;
        FencingLevels = random.Chance(0.3) ? 2 : 1;
        double faultsEnd = random.Between(20, 40);
        FaultsEnd = SimTime.Seconds(Class == SeedClass.Many ? faultsEnd / 4 : HasSinglePartialFaults ? faultsEnd + 15 : faultsEnd);
        MaxInflightAppends = random.Pick([1, 4, 64]);
        MaxBytesPerAppend = random.Pick([100, 1_000, 256 * 1024]);
        ChatterGapMs = random.Chance(0.4) ? random.Between(20, 300) : 0;
        SegmentBytes = random.Pick([8, 16, 64]) * 1024;
        CompactEvery = random.Pick([20, 100, 100_000]);
        TrailingEntries = random.Pick([0, 10, 5_000]);
        SnapshotChunkBytes = random.Pick([500, 128 * 1024]);
        Garble = random.Chance(0.3) ? 0.05 : 0;
        _userSpaceEvidence = random.Chance(0.5) ? Evidence.ObservedOff : Evidence.ConfirmedByHuman;
        Nodes = [.. Enumerable.Range(1, NodeCount).Select(number => new ConfiguredNode(new NodeId((uint)number), $"n{number}"))];
        Voters = [.. Nodes.Select(node => node.Id)];
        Watchdog = WatchdogPlan.Draw(seed, Class, FencingLevels, NodeCount == 2 || HasSessions ? false : guarded);
        Mishap = MishapPlan.Draw(seed, Class, isEligible: Watchdog is null && !ReplacesDisks);
        FaultsEnd = Mishap == Mishap.None ? FaultsEnd : SimTime.Seconds(18);
        FaultsEnd = OutlastsSlowestLink ? SimTime.Seconds(75) : FaultsEnd;

        // Every member reports every path: with hundreds of members that is a cost of its own, which these worlds are not about (see the known gaps).
        Devices = new FencingPlan(seed, FencingLevels, mayReplicate: Watchdog is null && Class != SeedClass.Many, Class, Mishap);
        if (Devices.CutsOff && FencingLevels == 1)
        {
            // Nobody could see a machine off.
            _userSpaceEvidence = Evidence.ConfirmedByHuman;
        }

        Fencing = new FencePolicy
        {
            OnDown = random.Chance(0.8) ? FenceKind.Reboot : FenceKind.Off,
            Levels = Enumerable.Range(1, MostNumbers).ToDictionary(number => new NodeId((uint)number), IReadOnlyList<int> (_) => [.. Enumerable.Range(1, FencingLevels)]),
            AttemptDeadline = TimeSpan.FromSeconds(random.Between(1, 3)),
            RetryMin = TimeSpan.FromMilliseconds(200),
            RetryMax = TimeSpan.FromSeconds(1),
            AttemptsMax = Devices.AttemptsMax,
            Window = Devices.Window,
            WindowMax = Devices.WindowMax,
        };
        Fencing = HasTolerance ? TolerancePlan.Apply(Fencing, seed, Class) : Fencing;
        NoQuorumPolicy noQuorum = random.Chance(0.4) ? NoQuorumPolicy.Stop : NoQuorumPolicy.Freeze;
        LateMember = random.Chance(0.75) ? LateMember.Expel : LateMember.Fence;
        noQuorum = Class == SeedClass.Restarts || (Class == SeedClass.Disturbances && NodeCount == 2)
            ? NoQuorumPolicy.Freeze
            : noQuorum;
        Fleet = new FleetPlan(more, Class, NodeCount);
        Quorum = QuorumPlan.Draw(more, this) with { NoQuorum = noQuorum, NoQuorumStopAfter = NoQuorumStopAfter };

        // Its first settings wait for level 12, and would be refused if the node that they name were removed meanwhile.
        Quorum = HasTolerance && Class == SeedClass.Shifts ? Quorum with { TwoNodeFavoured = NodeId.None } : Quorum;
        GroupFate = more.Chance(0.4) ? more.Pick([LateMember.Expel, LateMember.Fence]) : LateMember.Unspecified;
        if (Watchdog is { } watchdog)
        {
            Fencing = watchdog.Apply(Fencing);

            // Where nothing but a watchdog can stop a node, nothing stronger can be had.
            _userSpaceEvidence = watchdog.IsAlone ? Evidence.ConfirmedByHuman : _userSpaceEvidence;
        }
    }

    public ulong Seed { get; }

    public SeedClass Class { get; }

    /// <summary>The lock managers run the real lock core in place of a model.</summary>
    public bool HasLocks => Seed >= SeedRun.FirstWithLocks;

    /// <summary>The second group's locks are held by client processes, which keep them through restarts of its members.</summary>
    public bool HasSessions => SeedRun.HasSessions(Seed);

    /// <summary>The cluster begins with a tolerance.</summary>
    public bool HasTolerance => SeedRun.HasTolerance(Seed);

    /// <summary>What takes the place of the faults of its class.</summary>
    public Mishap Mishap { get; }

    /// <summary>Disks are replaced by empty ones under the same numbers; nodes with empty logs ask before they take part.</summary>
    public bool ReplacesDisks { get; }

    /// <summary>Somebody asks the daemons for the newest state all the time.</summary>
    public bool ReadsState { get; }

    /// <summary>Late lease grants are its only fault. Chosen by seed number, so other worlds keep their draws.</summary>
    public bool DelaysGrants => Class == SeedClass.Swarm && Seed % 100 == 36 && Watchdog is null && !Devices.CutsOff;

    /// <summary>
    /// A daemon that starts again on the same boot resumes its incarnation; elsewhere it joins, as those of 0.6.0 do. Chosen in the
    /// same way.
    /// </summary>
    public bool Resumes => Class == SeedClass.Restarts
        || (HasSessions && Seed % 4 == 0)
        || (Class == SeedClass.Disturbances && Watchdog is null)
        || ((Seed % 48 is 28 or 40 || HasTolerance)
            && Watchdog is null && Mishap == Mishap.None && !Devices.CutsOff && !DelaysGrants
            && Class is SeedClass.Swarm or SeedClass.Shifts or SeedClass.TwoNodes or SeedClass.ColdStarts);

    /// <summary>Its faults end with a <see cref="Faults.LostOutcome"/>. Chosen in the same way.</summary>
    public bool LosesOutcome => Class == SeedClass.ColdStarts && Seed % 8 == 2;

    /// <summary>Each machine also mounts a lock space of its kernel. Chosen in the same way.</summary>
    public bool HasKernels =>
        Resumes && !HasSessions && (Seed % 96 == 88 || Seed % 384 == 364 || (HasTolerance && Seed % 8 == 3));

    /// <summary>Stalls of the core beside a running watchdog are its only fault. Chosen in the same way.</summary>
    public bool StallsCores => Seed % 32 == 24 && Watchdog is { HasWorstTiming: false, IsAlone: true };

    /// <summary>Cuts around the leader and a follower are its only fault. Chosen in the same way.</summary>
    public bool CutsLeaders => Class == SeedClass.Swarm && Seed % 100 == 86 && NodeCount == 5 && Watchdog is null;

    /// <summary>Late orders to unfence are its only fault. Chosen in the same way.</summary>
    public bool DelaysUnfencing => Devices.CutsOff && Seed % 10 == 4;

    /// <summary>Late last pets of a watchdog are its only fault. Chosen in the same way.</summary>
    public bool DelaysLastPets => Seed % 8 == 0 && Watchdog is { HasWorstTiming: true, IsAlone: true };

    /// <summary>The initial members that are marked as absent, and boot seconds late. Chosen in the same way.</summary>
    public IReadOnlyList<NodeId> Absent =>
        Seed % 16 == 2 && Class is SeedClass.Swarm or SeedClass.ColdStarts && Mishap == Mishap.None && !ReplacesDisks
            ? [Voters[^1]]
            : [];

    /// <summary>The size above which duties and learners are paced. Some small worlds act as large ones, by seed number.</summary>
    public int MaxUnpaced => Seed % 13 == 12 ? 0 : 32;

    /// <summary>The highest feature level that the daemons understand.</summary>
    public uint FeatureLevel => Watchdog is null || HasTolerance ? FeatureLevels.Understood : FeatureLevels.Fencing;

    public int NodeCount { get; }

    public IReadOnlyList<ConfiguredNode> Nodes { get; }

    public IReadOnlyList<NodeId> Voters { get; }

    public MembershipTiming Timing { get; }

    /// <summary>The watchdogs of the machines; null for none.</summary>
    public WatchdogPlan? Watchdog { get; }

    public FencePolicy Fencing { get; }

    public int FencingLevels { get; }

    /// <summary>Fence devices and the governor.</summary>
    public FencingPlan Devices { get; }

    /// <summary>Narrow in some seeds, so that the limits of replication bind.</summary>
    public int MaxInflightAppends { get; }

    /// <summary>Narrow in some seeds, so that the limits of replication bind.</summary>
    public int MaxBytesPerAppend { get; }

    /// <summary>The mean gap between commands without effect; 0 for none.</summary>
    public double ChatterGapMs { get; }

    /// <summary>The size of a segment of the log: small, so that it rolls over often.</summary>
    public int SegmentBytes { get; }

    /// <summary>After how many entries a snapshot is taken.</summary>
    public int CompactEvery { get; }

    public int TrailingEntries { get; }

    public int SnapshotChunkBytes { get; }

    /// <summary>How likely a power cut flips a bit in a sector that was being written.</summary>
    public double Garble { get; }

    /// <summary>True time at which all faults end and recovery must begin.</summary>
    public long FaultsEnd { get; }

    public IReadOnlyList<string> Groups => s_groups;

    /// <summary>Machines beyond the founders, and what becomes of them.</summary>
    public FleetPlan Fleet { get; }

    /// <summary>The quorum policy that the cluster begins with.</summary>
    public QuorumPolicy Quorum { get; }

    /// <summary>True when nothing but stalls or broken links ever happens: no healthy node may be declared down.</summary>
    public bool IsGentle => Class is SeedClass.Stalls or SeedClass.Links or SeedClass.Quiet;

    /// <summary>Partial faults, one at a time, are all that happens: the cause of every stall is known.</summary>
    public bool HasSinglePartialFaults => Class is SeedClass.MemberFaults or SeedClass.LogStalls;

    /// <summary>Members recover together and report to their daemons; otherwise they act as those of 0.6.0 do.</summary>
    public bool MembersReport => HasSinglePartialFaults || Class is SeedClass.MemberSwarm or SeedClass.Restarts
        || (Class == SeedClass.Disturbances && Seed % 3 != 0);

    /// <summary>Whether the locks of a group's members are used by client processes, which outlive them.</summary>
    public bool HasClients(string group) => (MembersReport || HasSessions) && group == s_groups[1];

    public bool HasSessionsIn(string group) => HasSessions && HasClients(group);

    /// <summary>Short enough to happen, long enough for every timing that <see cref="Faults.SettingsTurn"/> brings into force.</summary>
    public static TimeSpan NoQuorumStopAfter { get; } = TimeSpan.FromSeconds(2);

    /// <summary>What becomes of members that do not acknowledge within <see cref="AckDeadline"/>.</summary>
    public LateMember LateMember { get; }

    /// <summary>What the second group says of late members itself; mostly nothing.</summary>
    public LateMember GroupFate { get; }

    /// <summary>Long enough for every timing that <see cref="Faults.SettingsTurn"/> brings into force.</summary>
    public static TimeSpan AckDeadline { get; } = TimeSpan.FromSeconds(6);

    /// <summary>The weakest evidence that a group accepts.</summary>
    public Evidence RequiredEvidence(string group) =>
        group != s_groups[1] ? Evidence.ConfirmedByHuman : HasLeaseGroup ? Evidence.LeaseExpired : _userSpaceEvidence;

    /// <summary>One group accepts an expired lease. Chosen by seed number, so other worlds keep their draws.</summary>
    public bool HasLeaseGroup => HasTolerance && !HasSessions && Seed % 10 == 8;

    /// <summary>Its machines run the workload of an <see cref="Orchestrator"/>. Chosen in the same way.</summary>
    public bool HasWorkloads =>
        (HasTolerance && !HasLocks && Seed % 8 == 6 && Mishap == Mishap.None) || TolerancePlan.HasRollouts(this);

    /// <summary>A <see cref="Faults.ShutdownStory"/> takes the place of its disturbances. Chosen in the same way.</summary>
    public bool ShutsDown =>
        Class == SeedClass.Disturbances && !HasSessions && Seed % 22 == 1 && !TolerancePlan.HasKubelets(this);

    /// <summary>What a group's members say of late members when they join.</summary>
    public LateMember FateIn(string group) => group == s_groups[1] ? GroupFate : LateMember.Unspecified;

    private static SeedClass Draw(RandomStream random) => random.Between(0, 1) switch
    {
        < 0.46 => SeedClass.Swarm,
        < 0.72 => SeedClass.Shifts,
        < 0.83 => SeedClass.TwoNodes,
        < 0.89 => SeedClass.Standoffs,
        < 0.994 => SeedClass.ColdStarts,
        _ => SeedClass.Many,
    };

    public override string ToString() =>
        $"seed {Seed}: {Class}, {NodeCount} initial members, {Fleet}, {Quorum}, lease {Timing.Lease.TotalMilliseconds:F0} ms, faults until {SimTime.Text(FaultsEnd)}, "
        + $"{FencingLevels} fencing level(s), on down {Fencing.OnDown}, user-space demands {_userSpaceEvidence}{Watchdog}"
        + (HasTolerance ? $", tolerance {Timing.Tolerance.TotalMilliseconds:F0} ms" : "")
        + (Mishap == Mishap.None ? "" : $", mishap {Mishap}");
}
