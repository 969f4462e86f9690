using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Membership;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>Tells the matrix's oracle what the users of a round see.</summary>
internal sealed class Observer(Room room, Terminal terminal, Machine worked, bool isWorkDone)
{
    private const int WindowMs = 4000;
    private const int SteadyWindows = 3;

    // Within two turns, a mover releases what it held and another asks for it. A wait is recorded after 12 s.
    private static readonly TimeSpan s_slowLinkWatch = TimeSpan.FromSeconds(30);

    /// <summary>A command that lowers the votes answers before the voters have changed.</summary>
    public static bool IsSecondVoteBinding(ClusterDocument status) =>
        status.Quorum.Outgoing.Count > 0 || status.Quorum.Votes > status.Quorum.Voters.Count;

    /// <summary>Observes until the cluster has passed several times in a row, or can no longer pass.</summary>
    public async Task<Judgement> JudgeAsync(TimeSpan watch)
    {
        watch = room.Plan.HasSlowLink && watch < s_slowLinkWatch ? s_slowLinkWatch : watch;
        Stopwatch clock = Stopwatch.StartNew();
        int passes = 0;
        while (true)
        {
            bool isLate = clock.Elapsed > Oracle.Limit;
            Observation seen = await ObserveAsync();
            Judgement judgement = Oracle.Judge(seen);
            room.Say($"{judgement}");
            passes = judgement.Passes ? passes + 1 : 0;
            bool isLost = judgement.IsFinal || seen.Unanswered is not null || room.Read().Violation is not null;
            if (isLost || (isLate && passes == 0) || (passes >= SteadyWindows && clock.Elapsed >= watch))
            {
                room.Say(string.Join('\n', seen.Machines));
                await terminal.CheckClaimsAsync();
                return Oracle.Judge(seen with { FalseAnswer = seen.FalseAnswer ?? terminal.FalseAnswer });
            }
        }
    }

    private async Task<Observation> ObserveAsync()
    {
        Cell cell = room.Plan.Cell;
        int since = room.Read().Position;
        Task window = Task.Delay(WindowMs);
        ClusterDocument?[] statuses = await Task.WhenAll(room.Machines.Select(room.StatusAsync));
        await window;
        Journal journal = room.Read();
        ClusterDocument? newest = statuses.OfType<ClusterDocument>()
            .MaxBy(status => (status is { Quorum.Lease.Held: true }, status.Epoch));
        bool isSecondVoteBinding = newest is not null && IsSecondVoteBinding(newest);

        // A removed machine counts only if it was powered off.
        IEnumerable<Machine> counted = room.Machines.Where(each => each.IsMember || journal.Has(each.Name, "fenced"));
        return new Observation([.. counted.Select(Observe)])
        {
            IsTwoNode = cell.Shape == Shape.Two && room.Members.Count(HasWorked) == 2,
            WaitsForAll = cell.Shape == Shape.Two,
            Removed = worked.IsMember ? [] : [Observe(worked) with { IsDrained = true }],
            IsAtOldLevel = cell.Work == Work.Upgrade && newest is { FeatureLevel: < FeatureLevels.TestedPaths },

            // A shutdown goes on after its command has given up, and the end of a blackout is a cold start.
            IsShutDown = cell.Work == Work.Shutdown
                && ((isWorkDone && cell.Fault != FaultKind.Blackout)
                    || room.Members.Any(each => each.HasStopped(Machine.Daemon))),
            FalseAnswer = terminal.FalseAnswer ?? journal.FalseAnswer,
            Unanswered = terminal.Unanswered,
            ServiceRanTwice = journal.ServiceRanTwice,
        };

        bool HasWorked(Machine machine) => machine.Node.Id <= cell.Machines || journal.Has(machine.Name, "granted");

        MachineObservation Observe(Machine machine)
        {
            string name = machine.Name;
            ClusterDocument? status = statuses[machine.Node.Id - 1];
            NodeDocument? listed = newest?.Nodes.FirstOrDefault(node => node.Name == name);
            Work work = machine == worked ? cell.Work : Work.None;
            bool lasts = machine.FaultLasts();
            bool hadLock = !machine.IsArbiter && machine.Node.Id <= cell.Machines;
            bool lacksVote = status is not null && !status.Quorum.Voters.Contains(name);
            bool isThird = cell is { Work: Work.ReplaceNode, Machines: 3, Phase: Phase.End } && machine == room.Machines[^1];
            return new MachineObservation(name)
            {
                IsArbiter = machine.IsArbiter,
                Fault = machine.Fault,
                FaultLasts = lasts,
                IsOn = machine.Node.Power.IsOn,
                IsStopped = machine.IsStopped,
                IsLockdStopped = work == Work.LockdStop && machine.HasStopped(Machine.Lockd),
                IsDrained = machine.IsDrained ?? (listed is { Draining: true }),
                IsInMaintenance = machine.IsInMaintenance ?? (listed is { Maintenance: true }),
                IsUnprepared = machine.IsUnprepared,
                HadService = machine == worked,
                LacksCondition = work == Work.UnmetCondition,
                HasNoVote = !machine.IsMember || !HasWorked(machine) || (isThird && lacksVote),
                Votes = work == Work.Votes && (isSecondVoteBinding || (!isWorkDone && listed is { Votes: 2 })) ? 2 : 1,
                HasBootedSinceFault = journal.FirstFault is { } struck
                    && (journal.Has(name, "boot", struck) || (cell.Work == Work.ColdStart && lacksVote)),

                // The cell's fault strikes with the command's answer at the latest, which does not wait for a probe.
                HasUnprovenDevice = work == Work.Devices,
                IsFenceRequested = work == Work.Drill,
                WentDownUnsupervised = work == Work.Reboot && cell.Phase is Phase.Before or Phase.Start,
                WasPoweredOff = journal.Has(name, "fenced"),
                WasPoweredOffBeforeWork = journal.WasFencedBefore(name, worked.Name, "announced"),
                WasPoweredOffAsOneOfTwo = cell.Shape == Shape.Two && journal.WasFencedBefore(name, "n3", "granted"),
                TakesLocks = journal.Has(name, "granted", since) && !journal.Has(name, "refused", since),
                IsOwnLockStuck = hadLock && !(lasts && machine.Fault == FaultKind.ClientPause)
                    && !room.Machines.Any(each => journal.Has(each.Name, $"use {name}", since)),
                UnansweredLock = journal.Awaited(name, since, isOvertaken: true),
                OwnerlessLock = journal.Awaited(name, since, isOvertaken: false),
                HasOutlivedLockd = lasts && machine.Fault == FaultKind.LockdDeath && machine.ProcessOf(Machine.Holder) is not null
                    && !journal.Has(name, "boot", journal.FirstFault ?? 0),
                RunsService = journal.Has(name, $"use {Journal.Service}", since),
                SaysHealthy = status?.Healthy,
                Advises = [.. status?.Attention.Where(IsWayOut).Select(item => item.Cause ?? "") ?? []],
            };
        }
    }

    /// <summary>Whether it has a remedy, and is about the quorum, the service, or a machine that something was done to.</summary>
    private bool IsWayOut(AttentionDocument item) => item.Remedy.Length > 0
        && room.Machines.Where(each => each == worked || each.IsTarget).Select(each => each.Name)
            .Concat(["quorum", Journal.Service])
            .Any(word => $"{item.Subject} {item.Problem} {item.Remedy}".Contains(word, StringComparison.Ordinal));
}
