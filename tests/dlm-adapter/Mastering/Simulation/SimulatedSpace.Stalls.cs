using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>
/// Members hang and links are cut for seconds, while their nodes stay up. These runs go in rounds, in which everything that can
/// arrive does: a member that is named has then no excuse but a fault.
/// </content>
internal sealed partial class SimulatedSpace
{
    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestFault = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan TimeBetweenEpisodes = TimeSpan.FromSeconds(1);

    public StallJudge Stalls => field ??= new(IsLarge);

    /// <summary>Each episode begins faults in a group that is unchanged, that a member joins, or that has lost one.</summary>
    public void RunWithStalls(int episodes)
    {
        for (int i = 0; i < MostMembers - 2; i++)
        {
            Join();
        }

        for (int episode = 0; episode < episodes; episode++)
        {
            StartIfStopped();
            RunRounds(TimeBetweenEpisodes, use: 0.2);
            ChangeGroup();
            BeginFaults();
            RunRounds(LongestFault + RoundTime, use: _random.Chance(0.5) ? 0.05 : 0);
        }

        Heal();
        Ledger.CheckHistory();
    }

    private void StartIfStopped()
    {
        if (_isStopped)
        {
            StartGroup();
        }
    }

    private void ChangeGroup()
    {
        ulong choice = _random.Below(4);
        if (choice < 2)
        {
            Join();
            StartIfStopped();
        }
        else if (choice == 2 && _members.Count > 2)
        {
            // Its fencing takes the whole episode.
            SimulatedMember dead = Any(_members);
            (dead.Runs, dead.IsCutOff, dead.IsDeclaredDown) = (false, true, true);
            StopGroup([dead]);
        }
    }

    private void BeginFaults()
    {
        Stalls.BeginEpisode(_now);
        if (IsLarge && _random.Chance(0.4))
        {
            ILookup<bool, MemberId> sides = _members.Where(each => each.Runs).ToLookup(_ => _random.Chance(0.3), each => each.Id);
            Stalls.Partition(sides[true], sides[false], _now + (LongestFault * (1 + _random.Below(4)) / 4));
            return;
        }

        for (ulong faults = 1 + _random.Below(2); faults > 0; faults--)
        {
            var until = _now + (LongestFault * (1 + _random.Below(16)) / 16);
            SimulatedLink link = _linkList[(int)_random.Below((ulong)_linkList.Count)];
            if (!link.Low.Runs || !link.High.Runs)
            {
                continue;
            }

            if (_random.Chance(0.5))
            {
                Stalls.Cut(link.Low.Id, link.High.Id, until);
            }
            else
            {
                Stalls.Hang(_random.Chance(0.5) ? link.Low.Id : link.High.Id, until);
            }
        }
    }

    private void RunRounds(TimeSpan duration, double use)
    {
        for (var end = _now + duration; _now < end;)
        {
            _now += RoundTime;
            foreach (SimulatedLink link in _linkList)
            {
                link.IsCut = Stalls.IsCut(link.Low.Id, link.High.Id, _now);
            }

            MemberId[] present = [.. _members.Where(member => member.Runs).Select(member => member.Id)];
            foreach (SimulatedMember member in _members.Where(member => member.Runs && IsAwake(member)))
            {
                // A member that wakes up ticks and reports before it has read what was sent to it.
                RunMember(member, use);
                Stalls.Check(member.Core, present, _now);
            }

            for (bool busy = true; busy;)
            {
                busy = false;
                foreach (SimulatedLink link in _linkList)
                {
                    busy |= IsAwake(link.Low) && Deliver(link, toLow: true);
                    busy |= IsAwake(link.High) && Deliver(link, toLow: false);
                }
            }

            TryAudit();
        }
    }

    private bool IsAwake(SimulatedMember member) => !Stalls.IsHung(member.Id, _now);

    private void RunMember(SimulatedMember member, double use)
    {
        RenewLease(member);
        while (TellGroup(member))
        {
            // Up to the end of the log.
        }

        if (member.Core.NextTick <= _now)
        {
            TickOne(member);
        }

        if (_random.Chance(use))
        {
            UserActs(member);
        }
    }
}
