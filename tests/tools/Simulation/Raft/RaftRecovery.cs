using Cluster.Consensus;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Raft;

/// <summary>
/// The end of every consensus world: all faults are healed, and within a bounded time there is a leader, every request is answered, and every member,
/// learners too, has applied all that was decided (L1).
/// </summary>
internal sealed class RaftRecovery(RaftWorld world, IReadOnlyList<Client> clients)
{
    public void Run()
    {
        world.Heal();
        long begin = world.Now;
        world.RunUntil(begin + SimTime.Ms(300));
        foreach (Client client in clients)
        {
            client.Stopped = true;
        }

        while (Missing() is string missing)
        {
            if (world.Now - begin > RaftWorldTimes.Recovered)
            {
                throw new ViolationException("L1", $"{SimTime.Text(RaftWorldTimes.Recovered)} after the last fault: {missing}");
            }

            world.RunUntil(world.Now + SimTime.Ms(50));
        }

        world.Trace.Line(0, $"recovered {SimTime.Text(world.Now - begin)} after the last fault");
        RequireAcknowledged();
        if (world.Plan.IsRough)
        {
            RequireStable();
        }
    }

    /// <summary>One leader stays and commits, every member answers a read, and all end with the same log.</summary>
    private void RequireStable()
    {
        world.RunUntil(world.Now + SimTime.Seconds(3));
        RaftProcess leader = world.LeadingProcess ?? throw new ViolationException("L1", "no leader on a healed network");
        int elections = world.Checks.Leaders.Count;
        RaftProcess[] members = [.. leader.Configuration.Members.Select(member => world.HostOf(member)!.Raft!)];
        int unanswered = members.Length + 1;
        leader.Propose([Ledger.Request(0, 0, 0)], (_, _) => unanswered--);
        foreach (RaftProcess member in members)
        {
            member.Read(_ => unanswered--);
        }

        world.RunUntil(world.Now + SimTime.Seconds(2));
        LogIndex last = world.Checks.Truth.Last;
        RaftProcess? differing = members.FirstOrDefault(member =>
            (member.Log.Status.LastIndex, member.Log.Status.CommitIndex, member.State.Applied) != (last, last, last)
            || !member.Configuration.Equals(leader.Configuration));
        string? wrong = world.Checks.Leaders.Count != elections ? "another leader was elected"
            : unanswered > 0 ? $"{unanswered} requests were refused or not answered"
            : differing is not null ? $"{differing.Host.Name} does not end at {last} with ({leader.Configuration})"
            : leader.Unsettled;
        if (wrong is not null)
        {
            throw new ViolationException("L1", $"on a healed network, {wrong}");
        }
    }

    private string? Missing()
    {
        if (world.LeadingProcess is not RaftProcess leader)
        {
            return "no leader";
        }

        foreach (Client client in clients)
        {
            if (!client.IsIdle)
            {
                return $"client {client.Number} waits for the answer to its request {client.Sequence}";
            }
        }

        LogIndex last = leader.Log.Status.LastIndex;
        foreach (NodeId member in leader.Configuration.Members)
        {
            RaftHost? host = world.HostOf(member);
            if (host?.Raft is not RaftProcess process || process.Id != member)
            {
                return $"member {member} does not run";
            }

            if (process.State.Applied < last)
            {
                return $"{host.Name} has applied {process.State.Applied} of {last}";
            }
        }

        return leader.Unsettled;
    }

    private void RequireAcknowledged()
    {
        ulong asked = 0;
        foreach (Client client in clients)
        {
            asked += client.Sequence;
        }

        if ((ulong)world.Checks.Truth.Effects != asked || (ulong)world.History.Acknowledged != asked)
        {
            throw new ViolationException(
                "exactly once", $"{asked} requests were made, {world.History.Acknowledged} acknowledged, and {world.Checks.Truth.Effects} had an effect");
        }
    }
}
