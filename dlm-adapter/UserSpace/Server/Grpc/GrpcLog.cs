using System.Net;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>What lockd logs about gRPC. The numbers are stable.</summary>
internal static partial class GrpcLog
{
    [LoggerMessage(4380, LogLevel.Information, "Serving gRPC at {Endpoint}")]
    public static partial void Serving(ILogger logger, EndPoint endpoint);

    [LoggerMessage(4381, LogLevel.Information, "Session {Session} in lock space {Space} belongs to the remote client {Client}")]
    public static partial void RemoteSession(ILogger logger, ulong session, string space, string client);

    [LoggerMessage(4382, LogLevel.Warning, "Refused a gRPC client at {Address}: {Reason}; this is logged every 10 s at most")]
    public static partial void Refused(ILogger logger, EndPoint? address, string reason);

    [LoggerMessage(4383, LogLevel.Warning, "gRPC keeps its previous certificates: {Problem}")]
    public static partial void FilesUnusable(ILogger logger, string problem);

    [LoggerMessage(4384, LogLevel.Warning, "The remote client {Client} did not renew its lease; its session has ended")]
    public static partial void NotRenewed(ILogger logger, string client);
}
