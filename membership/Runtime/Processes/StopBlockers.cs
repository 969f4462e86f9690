using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime.Processes;

/// <summary>The processes that keep a stopping node from leaving. They are waited for or ended (L8).</summary>
/// <param name="holders">The holders of the node's members.</param>
/// <param name="ender">Ends a process.</param>
/// <param name="processOf">The process of a member that has neither left nor exited. Its holders' time runs afterwards.</param>
internal sealed class StopBlockers(HolderRegistry holders, ProcessEnder ender, Func<MemberId, ProcessIdentity?> processOf)
{
    private const int NoticeSeconds = 5;

    private readonly Dictionary<(MemberId, ProcessIdentity), int> _seconds = [];
    private int _ticks;

    /// <summary>Whether to end memberships now. A client then drops its lease, so it first gets most of its time.</summary>
    public bool IsSignalNear(TimeSpan killAfter) => killAfter > TimeSpan.Zero && _ticks + NoticeSeconds >= killAfter.TotalSeconds;

    /// <summary>The stop has waited for another second.</summary>
    /// <returns>Whether the exit of a process, or the end of its clients' leases, is worth waiting for.</returns>
    public bool Tick(IEnumerable<UnprovenMember> members, TimeSpan killAfter)
    {
        _ticks++;
        bool isWaiting = false;
        foreach (UnprovenMember member in members)
        {
            if (processOf(member.Member) is { } serving)
            {
                foreach (ProcessIdentity each in MemberHeirs.Of(holders, member.Member).Union([serving]))
                {
                    isWaiting |= Press(member.Member, each, killAfter);
                }

                continue;
            }

            // Also drops the holders whose linger is over.
            if (holders.Living(member.Member).Length == 0)
            {
                continue;
            }

            foreach (Holder holder in holders.Of(member.Member))
            {
                // One with an heir or a linger stands for other processes, so its exit would prove nothing.
                bool mayEnd = holder is { Heir: null, Linger.Ticks: 0, Policy.Action: not LateHolder.Fence }
                    && holder.MayBeKilled();
                isWaiting |= holder.Survivor is { } process
                    ? Press(member.Member, process, mayEnd ? killAfter : TimeSpan.Zero)
                    : !holder.IsGuard;
            }
        }

        return isWaiting;
    }

    private bool Press(MemberId member, ProcessIdentity process, TimeSpan killAfter)
    {
        if (process.HasEnded() || ProcessFacts.RunsThisDaemon(process) || ender.HasFailed(process))
        {
            return false;
        }

        int seconds = _seconds.GetValueOrDefault((member, process));
        _seconds[(member, process)] = seconds + 1;
        if (killAfter > TimeSpan.Zero && seconds >= killAfter.TotalSeconds)
        {
            ender.End(member, process, "kept its node from stopping", asksFirst: true);
        }

        return true;
    }
}
