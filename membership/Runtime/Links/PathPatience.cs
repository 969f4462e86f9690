using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>How long a path may be silent before traffic leaves it. A single heartbeat that is lost does not count.</summary>
/// <param name="Answer">For the sign that something which was sent has arrived: two and a half heartbeats.</param>
/// <param name="Pulse">From the last pulse that arrived to the last that was sent: as long, and more than two heartbeats of a cluster at rest.</param>
internal readonly record struct PathPatience(TimeSpan Answer, TimeSpan Pulse)
{
    public static PathPatience Of(MembershipTiming timing)
    {
        TimeSpan answer = 2.5 * timing.HeartbeatInterval;
        return new PathPatience(answer, answer + (2 * timing.RestDelay));
    }
}
