using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Worlds;

/// <content>The plan of a cell of the matrix, in which the seed decides only the schedule.</content>
internal sealed partial class SeedPlan
{
    /// <summary>Multiples of this resume their incarnations, and get none of the oddities that seed numbers choose.</summary>
    private const ulong PlainSeeds = 4 * 13;

    private readonly bool _isSlowCell;

    /// <summary>The product's defaults, except for slower heartbeats, which are most of a cell's cost.</summary>
    public SeedPlan(Cell cell, ulong seed)
    {
        Cell = cell;

        // A released node keeps no schedule, so L9 is not promised beside one.
        _isSlowCell = SeedRun.HasSlowDevices(seed) && cell is not { Shape: Shape.Two, Work: Work.Upgrade };
        ulong first = ((SeedRun.FirstWithSessions + SeedRun.FirstWithReceipts) / PlainSeeds) + 1;
        Seed = PlainSeeds * (first + (cell.Hash(seed) >> 44));
        Class = SeedClass.MemberSwarm;
        NodeCount = cell.Shape == Shape.TwoAndArbiter ? 2 : cell.Machines;
        Nodes = [.. Enumerable.Range(1, NodeCount).Select(number => new ConfiguredNode(new NodeId((uint)number), $"n{number}"))];
        Voters = [.. Nodes.Select(node => node.Id)];
        Fleet = new FleetPlan(spares: cell.Machines - NodeCount + 1);
        Timing = new MembershipTiming
        {
            HeartbeatInterval = TimeSpan.FromMilliseconds(150),
            ElectionTimeoutMin = TimeSpan.FromMilliseconds(600),
            ElectionTimeoutMax = TimeSpan.FromMilliseconds(900),
            Lease = TimeSpan.FromMilliseconds(1_800),
            StallThreshold = TimeSpan.FromMilliseconds(450),
            Tolerance = TimeSpan.FromSeconds(6),
        };
        Quorum = new QuorumPolicy { TwoNode = cell.Shape == Shape.Two, WaitForAll = cell.Shape == Shape.Two };
        (Fencing, Devices, FencingLevels) = (new FencePolicy(), new FencingPlan(), 1);
        (MaxInflightAppends, MaxBytesPerAppend, SegmentBytes) = (64, 256 * 1024, 16 * 1024);
        (CompactEvery, TrailingEntries, SnapshotChunkBytes) = (100_000, 5_000, 128 * 1024);
        (LateMember, _userSpaceEvidence) = (LateMember.Expel, Evidence.ConfirmedByHuman);
    }

    /// <summary>Null for a world of random faults.</summary>
    public Cell? Cell { get; }

    public GroupPolicy GroupPolicy => Cell is null
        ? new GroupPolicy { AckDeadline = AckDeadline, LateMember = LateMember }
        : new GroupPolicy { KillAfter = GroupPolicy.InitialKillAfter };

    /// <summary>The time until a lock manager or its client has its next turn.</summary>
    public long NextTurn(RandomStream random) => Cell is null ? random.Ms(8, 24) : random.Ms(40, 120);
}
