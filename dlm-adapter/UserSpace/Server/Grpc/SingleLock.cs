using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Server.GrpcStatus;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Translates between the call <c>Lock</c> and a session with one lock.</summary>
internal static class SingleLock
{
    /// <summary>The session's only request.</summary>
    /// <exception cref="RpcException">Its mode or flags are not valid.</exception>
    public static ClientMessage ToTake(LockRequest request)
    {
        if (!Enum.IsDefined(request.Mode) || !request.Flags.All(flag => Enum.IsDefined(flag)))
        {
            throw Error(StatusCode.InvalidArgument, "the request has an unknown mode or flag; use those of lockd.proto");
        }

        if (request.Id.Length > 0 && request.Flags.Any(flag => flag is Flag.Persistent or Flag.Orphan))
        {
            throw Error(StatusCode.InvalidArgument, "Unlock would leave a persistent lock as an orphan; use the call Session");
        }

        TakeLock take = new()
        {
            Lock = 1,
            Resource = request.Resource,
            Mode = request.Mode == Mode.Unspecified ? Mode.Ex : request.Mode,
            Flags = request.Flags.Aggregate(0u, (all, flag) => all | (uint)flag),
            NoNoticeTimeout = true, // The call has no way to report progress.
        };
        return new ClientMessage { TakeLock = take };
    }

    /// <summary>Undoes a request of whose grant the client has not learned. It leaves an orphan only if it found one.</summary>
    public static ClientMessage ToUndo(LockRequest request) => new()
    {
        ReleaseLock = new ReleaseLock { Lock = 1, Flags = request.Flags.Contains(Flag.Orphan) ? (uint)Flag.Persistent : 0 },
    };

    /// <summary>The status with which a message ends the call; null if the message is passed on.</summary>
    public static RpcException? EndOf(ServerMessage message, bool hasId) => message.KindCase switch
    {
        ServerMessage.KindOneofCase.Refused when message.Refused.MayRetry && hasId => RetryLater(message.Refused.Reason),
        ServerMessage.KindOneofCase.Refused => Error(StatusCode.FailedPrecondition, message.Refused.Reason),
        ServerMessage.KindOneofCase.Ended => RetryLater(message.Ended.Reason),
        ServerMessage.KindOneofCase.Failed => Error(CodeOf(message.Failed), message.Failed.Text),
        _ => null,
    };

    // gRPC makes five attempts at most, after random pauses. They must not all reach the lockd that is stopping (gRFC A6).
    private static RpcException RetryLater(string reason) =>
        new(Error(StatusCode.Unavailable, reason).Status, new Metadata { { "grpc-retry-pushback-ms", "2000" } });

    private static StatusCode CodeOf(Failed failed) => failed.Failure switch
    {
        _ when failed.IsRefused => StatusCode.ResourceExhausted,
        Failure.Invalid => StatusCode.InvalidArgument,
        Failure.NotFound => StatusCode.NotFound,
        _ => StatusCode.Aborted,
    };
}
