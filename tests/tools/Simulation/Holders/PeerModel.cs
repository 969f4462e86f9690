using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>
/// What a lock manager has to do with the other members, with the timeouts of the real one. A recovery has two phases, each of
/// which needs every member's part, so one faulty member or link keeps all from acknowledging. Once a second the member reports
/// to its daemon whom it can't reach and whom it waits for.
/// </summary>
internal sealed class PeerModel(World world, ToyLockHolder self)
{
    private const int Phases = 2;
    private static readonly long s_second = SimTime.Seconds(1);
    private static readonly long s_awaitedAfter = SimTime.Seconds(2);

    private readonly RandomStream _random = world.Stream($"peers of {self.Endpoint}");
    private List<Peer> _peers = [];
    private ulong _generation;
    private int _partsSent;
    private bool _isRecovering;
    private long _phaseSince;
    private long _steppedAt;
    private long _runningSince;
    private long _reportAt;

    public void Start(GroupStartEvent start)
    {
        // A silent link is named after 3 s, and an idle one is tried only after 2 s.
        _peers = [.. start.Members.Where(member => member.Endpoint != self.Endpoint).Select(member =>
            _peers.Find(peer => peer.Member == member.Member)
            ?? new Peer(member.Member, world.Checks.Facts.Process(member.Endpoint), _random.Ms(3_000, 5_000))
            {
                AnsweredAt = world.Now,
            })];
        _peers.ForEach(peer => peer.PartsReceived = 0);
        (_generation, _partsSent, _isRecovering, _phaseSince) = (start.Generation, self.IsDeaf ? 0 : 1, true, world.Now);
    }

    public void Stop(GroupStopEvent stop)
    {
        _isRecovering = false;
        _peers.RemoveAll(peer => stop.Departed.Contains(peer.Member));
    }

    /// <returns>True once for each generation, when its recovery is done.</returns>
    public bool Step(Daemon daemon)
    {
        _runningSince = world.Now - _steppedAt > s_second ? world.Now : _runningSince;
        _steppedAt = world.Now;
        _peers.ForEach(Exchange);
        if (world.Now >= _reportAt)
        {
            _reportAt = world.Now + s_second;
            Report(daemon);
        }

        if (!_isRecovering || self.IsDeaf || _peers.Exists(peer => peer.PartsReceived < _partsSent))
        {
            return false;
        }

        _isRecovering = _partsSent < Phases;
        (_partsSent, _phaseSince) = (Math.Min(_partsSent + 1, Phases), world.Now);
        return !_isRecovering;
    }

    private void Exchange(Peer peer)
    {
        ToyLockHolder other = peer.Process;
        if (!other.Alive || other.HasEnded || other.Hangs)
        {
            return;
        }

        if (world.LockLinks.Carries(self.Machine, other.Machine))
        {
            peer.AnsweredAt = world.Now;
        }

        if (world.LockLinks.Carries(other.Machine, self.Machine) && other.Peers!._generation == _generation)
        {
            peer.PartsReceived = other.Peers._partsSent;
        }
    }

    private void Report(Daemon daemon)
    {
        bool waits = _isRecovering && HasLasted(_phaseSince, s_awaitedAfter);
        LocalMemberReport report = new(
            self.Group,
            self.Id,
            "",
            Reports: true,
            [.. _peers.Where(peer => HasLasted(peer.AnsweredAt, peer.Timeout)).Select(peer => peer.Member)],
            [.. _peers.Where(peer => waits && peer.PartsReceived < _partsSent).Select(peer => peer.Member)]);
        daemon.Input(now => daemon.Core.MemberReported(report, now));
    }

    private bool HasLasted(long since, long timeout) => world.Now - Math.Max(since, _runningSince) >= timeout;

    private sealed class Peer(ulong member, ToyLockHolder process, long timeout)
    {
        public ulong Member => member;

        public ToyLockHolder Process => process;

        public long Timeout => timeout;

        public long AnsweredAt { get; set; }

        public int PartsReceived { get; set; }
    }
}
