using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>For a port that only sends.</summary>
internal sealed class SilentReceiver : IMemberPortReceiver
{
    public void Received(ClaimedSender from, ReadOnlyMemory<byte> message)
    {
    }

    public void CaughtUp()
    {
    }

    public void Reconnected(MemberId member)
    {
    }

    public void MembersChanged()
    {
    }
}
