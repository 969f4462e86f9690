using System.Net;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>What a <see cref="MemberNetwork"/> logs.</summary>
internal static partial class NetworkLog
{
    [LoggerMessage(
        EventId = 4101,
        Level = LogLevel.Warning,
        Message = "Node {Node} sent a frame of {Bytes} bytes, shorter than its header; dropped{Skipped}")]
    public static partial void ShortFrame(ILogger logger, uint node, int bytes, string skipped);

    [LoggerMessage(EventId = 4102, Level = LogLevel.Warning, Message = "Refused a connection from {Remote}: {Reason}{Skipped}")]
    public static partial void Refused(ILogger logger, EndPoint? remote, string reason, string skipped);

    [LoggerMessage(EventId = 4106, Level = LogLevel.Debug, Message = "{Remote} connected and closed without sending anything")]
    public static partial void PortCheck(ILogger logger, EndPoint? remote);

    [LoggerMessage(
        EventId = 4103,
        Level = LogLevel.Error,
        Message = "Member {Member} on node {Node} cannot be reached by the endpoint it joined with")]
    public static partial void BadEndpoint(ILogger logger, Exception exception, ulong member, string node);

    [LoggerMessage(EventId = 4109, Level = LogLevel.Information, Message = "Reconnected to node {Node} at {Path}")]
    public static partial void Reconnected(ILogger logger, uint node, IPEndPoint? path);
}
