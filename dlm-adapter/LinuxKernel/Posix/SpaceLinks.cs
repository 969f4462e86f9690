using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>Connects one lock space to its other members. The links outlast generations.</summary>
internal sealed class SpaceLinks : IMemberPortReceiver
{
    private readonly LogBudget _drops = new(TimeProvider.System);
    private readonly PosixHost _host;
    private readonly uint _space;
    private readonly ILogger _logger;

    public SpaceLinks(PosixHost host, MemberNetwork network, uint space, MemberId self, ILogger logger)
    {
        (_host, _space, _logger) = (host, space, logger);
        Port = network.Open(self, this);
    }

    /// <summary>Used under the host's gate.</summary>
    public MemberPort Port { get; }

    public void Received(ClaimedSender from, ReadOnlyMemory<byte> message)
    {
        LockMessage decoded;
        try
        {
            decoded = LockMessageCodec.Decode(message.Span);
        }
        catch (LockMessageFormatException e)
        {
            if (_drops.TryTake(out string skipped))
            {
                PosixLog.BadMessage(_logger, e, from.Node, skipped);
            }

            return;
        }

        _host.Input(core =>
        {
            if (Port.Check(from) == SenderCheck.Matches)
            {
                core.Receive(_space, from.Member, decoded);
            }
        });
    }

    public void CaughtUp() => _host.CarryOut();

    public void Reconnected(MemberId member)
    {
        _host.Input(core => core.PeerReset(_space, member));
        _host.CarryOut();
    }

    public void MembersChanged()
    {
        // No early messages are kept.
    }
}
