using Cluster.Locks.Mastering.Tests.Audit;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>
/// One direction of a link is slow for up to a minute, and then delivers everything. Whenever the messages have settled, the
/// members' state is audited.
/// </content>
internal sealed partial class SimulatedSpace
{
    private const int MaxSlowLinks = 2;
    private const int MaxRoundsToSettle = 12;

    private static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(1);

    private readonly List<(SimulatedLink Link, bool ToLow)> _slow = [];
    private bool _mayDelay;

    /// <summary>What the run has done that only low thresholds or rare faults bring about.</summary>
    public SortedSet<string> Seen { get; } = new(StringComparer.Ordinal);

    public int Audits { get; private set; }

    /// <summary>False: a mutant has to be caught by what users see.</summary>
    public bool IsAudited { get; init; } = true;

    private bool IsSlow(SimulatedLink link, bool toLow) => _slow.Contains((link, toLow));

    private void BeginOrEndDelay()
    {
        _slow.RemoveAll(slow => !_linkList.Contains(slow.Link));
        if (_slow.Count == MaxSlowLinks || (_slow.Count > 0 && _random.Chance(0.6)))
        {
            EndDelay();
        }
        else if (_linkList.Count > 0)
        {
            _slow.Add((_linkList[(int)_random.Below((ulong)_linkList.Count)], _random.Chance(0.5)));
        }
    }

    // A delay matters most when it begins with a message that says where a tree is.
    private void DelaySometimes(SimulatedLink link, bool toLow, LockMessageBody? sent)
    {
        if (_mayDelay
            && sent is LockMessageBody.Pause or LockMessageBody.Moved or LockMessageBody.NotMaster or LockMessageBody.MasterIs
            && _slow.Count < MaxSlowLinks
            && _random.Chance(0.04))
        {
            _slow.Add((link, toLow));
        }
    }

    private void EndDelay()
    {
        if (_random.Chance(0.05))
        {
            // In few steps, because each repeats all messages that the slow link holds.
            TimeSpan step = LongestDelay * (1 + _random.Below(10)) / 50;
            for (int round = 0; round < 5; round++)
            {
                PassRound(step);
            }

            Seen.Add("long delay");
        }

        (SimulatedLink link, bool toLow) = _slow[0];
        _slow.RemoveAt(0);
        while (Deliver(link, toLow))
        {
            Seen.Add("late message");
        }

        if (_slow.Count == 0 && _random.Chance(0.5))
        {
            Settle();
        }
    }

    // The users pause, and everything arrives that can.
    private void Settle()
    {
        for (int round = 0; round < MaxRoundsToSettle && !TryAudit(); round++)
        {
            PassRound(_template.AcknowledgeAfter);
        }
    }

    private void PassRound(TimeSpan time)
    {
        _now += time;
        foreach (SimulatedMember member in _members)
        {
            RenewLease(member);
            TellGroup(member);
            TickOne(member);
        }

        foreach (SimulatedLink link in _linkList)
        {
            while (Deliver(link, toLow: true) | Deliver(link, toLow: false))
            {
                // Until both ends are silent.
            }
        }
    }

    private bool TryAudit()
    {
        if (!_linkList.TrueForAll(link => link.ToLow.Count + link.ToHigh.Count == 0))
        {
            return false;
        }

        bool isSettled = IsAudited && LockSpaceAudit.TryCheck([.. _members.Where(each => each.Runs).Select(each => each.Core)]);
        Audits += isSettled ? 1 : 0;
        return isSettled;
    }

    private void NoteThresholds(SimulatedMember member)
    {
        if (member.Core.HasBacklog)
        {
            Seen.Add("slice");
        }

        if (member.Core.Parts.Locks.PackedCount > 0)
        {
            Seen.Add("packed lock");
        }

        foreach (OutgoingMessage sent in member.Core.Effects.Messages)
        {
            if (sent.Message.Body is LockMessageBody.Forget or LockMessageBody.TreeEnd)
            {
                Seen.Add(sent.Message.Body is LockMessageBody.Forget ? "expiry" : "move");
            }
        }
    }
}
