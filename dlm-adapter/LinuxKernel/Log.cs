using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel;

/// <summary>What cluster-dlmd logs. The numbers are stable: alerts may refer to them.</summary>
internal static partial class Log
{
    public const string Category = "cluster-dlmd";

    public static void Received(ILogger logger, Input input)
    {
        LogLevel level = input switch
        {
            Input.Refused => LogLevel.Warning,
            Input.MemberFound or Input.Lingers => LogLevel.Debug,
            _ => LogLevel.Information,
        };
        Event(logger, level, input.Space, Describe(input));
    }

    [LoggerMessage(4500, LogLevel.Critical, "Cannot start: {Reason}")]
    public static partial void CannotStart(ILogger logger, string reason);

    [LoggerMessage(4501, LogLevel.Information, "Waiting for {What}")]
    public static partial void Waiting(ILogger logger, string what);

    [LoggerMessage(4502, LogLevel.Information, "Controlling the kernel's lock manager as node {Node} of {Cluster} at {Address}")]
    public static partial void Ready(ILogger logger, uint node, string cluster, string address);

    [LoggerMessage(EventId = 4504, Message = "{Write}")]
    public static partial void Write(ILogger logger, LogLevel level, KernelEffect write);

    [LoggerMessage(4505, LogLevel.Debug, "{Space}: generation {Generation} is not acknowledged yet: {Reason}")]
    public static partial void AcknowledgeFailed(ILogger logger, string space, ulong generation, string reason);

    [LoggerMessage(4506, LogLevel.Warning, "{Space}: can't leave the group: {Reason}")]
    public static partial void LeaveFailed(ILogger logger, string space, string reason);

    [LoggerMessage(4507, LogLevel.Error, "{Space}: POSIX locks wait on all nodes until this node unmounts it: {Reason}")]
    public static partial void AdoptedWithoutCompanion(ILogger logger, string space, string reason);

    [LoggerMessage(4508, LogLevel.Warning, "{Problem}")]
    public static partial void SetupFailed(ILogger logger, string problem);

    [LoggerMessage(4509, LogLevel.Information, "Exiting. Lock spaces that are in use stay stopped until cluster-dlmd runs again")]
    public static partial void Exiting(ILogger logger);

    [LoggerMessage(4510, LogLevel.Critical, "Failed. The kernel keeps its locks, and the next cluster-dlmd adopts them")]
    public static partial void Failed(ILogger logger, Exception failure);

    [LoggerMessage(4511, LogLevel.Error, "{Space}: locking is stopped on all nodes, and waits for {What}")]
    public static partial void Held(ILogger logger, string space, string what);

    [LoggerMessage(EventId = 4503, Message = "{Space}: {What}")]
    private static partial void Event(ILogger logger, LogLevel level, string space, string what);

    private static string Describe(Input input) => input switch
    {
        Input.Online => "the kernel asks to join",
        Input.Offline => "the kernel asks to leave",
        Input.Removed => "the kernel has freed it",
        Input.Lingers wait => $"the kernel waits for its connection to node {wait.Node} to close",
        Input.PeersReached => "the kernel has reached all members",
        Input.PeersStopped => "the wait for the other members to stop is over",
        Input.Joined joined => $"in the group as member {joined.Member.Value}",
        Input.Refused refused => $"not in the group: {refused.Reason}",
        Input.Left => "left the group",
        Input.Changed { Change: GroupChange.Stopped stopped } => $"the group stopped: {stopped.Reason}",
        Input.Changed { Change: GroupChange.Started started } =>
            $"generation {started.Generation.Value} has {string.Join(", ", started.Members.Select(member => member.NodeName))}"
            + string.Concat(started.Departed.Select(Describe)),
        Input.Changed { Change: GroupChange.Ready ready } => $"all members have stopped for generation {ready.Generation.Value}",
        Input.Changed { Change: GroupChange.Ended ended } => $"the membership ended: {ended.Reason}",
        _ => "the group lists this node",
    };

    private static string Describe(GroupMember departed) =>
        $"; {departed.NodeName} {departed.Departure.ToString().ToLowerInvariant()}";
}
