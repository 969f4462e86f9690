using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Passes between a member and a monitor of <see cref="Heartbeats"/>, and holds until the sender's next.</summary>
/// <param name="Silent">The members whose acknowledgement the sender misses, in the order of joining.</param>
/// <param name="ToTest">From a monitor: the members to which the receiver is to test its links.</param>
internal sealed record LinkAlarm(MemberId[] Silent, MemberId[] ToTest)
{
    public static readonly LinkAlarm None = new([], []);

    public bool IsSameAs(LinkAlarm other) => Silent.SequenceEqual(other.Silent) && ToTest.SequenceEqual(other.ToTest);
}
