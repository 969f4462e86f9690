using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>Checks that a member which completes a recovery has all that the others sent it in earlier generations.</summary>
internal sealed class BarrierJudge
{
    private readonly Dictionary<(MemberId From, MemberId To), List<Generation>> _sent = [];
    private readonly Dictionary<(MemberId From, MemberId To), int> _delivered = [];

    public void Delivered(MemberId from, MemberId to, ulong sequence)
    {
        if ((int)sequence == _delivered.GetValueOrDefault((from, to)) + 1)
        {
            _delivered[(from, to)] = (int)sequence;
        }
    }

    public void Check(LockSpaceCore core)
    {
        foreach (OutgoingMessage outgoing in core.Effects.Messages)
        {
            _sent.TryAdd((core.Self, outgoing.To), []);
            List<Generation> sent = _sent[(core.Self, outgoing.To)];
            if ((int)outgoing.Message.Sequence > sent.Count)
            {
                sent.Add(outgoing.Message.Generation);
            }
        }

        foreach (GroupMember peer in core.Effects.Recovered.Count > 0 ? core.Members : [])
        {
            int next = _delivered.GetValueOrDefault((peer.Id, core.Self));
            if (_sent.TryGetValue((peer.Id, core.Self), out List<Generation>? sent)
                && next < sent.Count && sent[next] < core.Generation)
            {
                throw new Violation($"barrier: {core.Self} recovered {core.Generation} without message {next + 1} of {peer.Id}");
            }
        }
    }
}
