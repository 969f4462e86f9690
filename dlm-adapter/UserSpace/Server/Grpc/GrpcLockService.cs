using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using static Cluster.Locks.UserSpace.Server.GrpcStatus;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The calls of <c>lock_service.proto</c>. They only carry messages; the sessions are those of any client.</summary>
/// <param name="calls">The open calls.</param>
/// <param name="callerOf">Identifies the caller, or throws its refusal.</param>
internal sealed class GrpcLockService(GrpcCalls calls, Func<HttpContext, GrpcCaller> callerOf) : LockService.LockServiceBase
{
    private const string Closed = "lockd has closed the session";

    public override async Task Lock(
        LockRequest request, IServerStreamWriter<ServerMessage> responseStream, ServerCallContext context)
    {
        ClientMessage take = SingleLock.ToTake(request);
        ulong key = NamedCalls.KeyOf(request.Id);
        Hello hello = new() { Version = LockdProtocol.Version, Space = request.Space, Key = key };
        GrpcCall call = await OpenAsync(context, new ClientMessage { Hello = hello }, key).ConfigureAwait(false);
        using var life = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, call.Link.Aborted);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(life.Token);
        Queue<ServerMessage> unsent = [];
        bool isGranted = false;
        try
        {
            waiting.CancelAfter(request.TimeoutMs == 0 ? Timeout.Infinite : (int)Math.Min(request.TimeoutMs, int.MaxValue));
            await call.Link.PostAsync(take, life.Token).ConfigureAwait(false);
            while (await calls.NextAsync(call, isGranted ? life.Token : waiting.Token).ConfigureAwait(false) is { } message)
            {
                if (SingleLock.EndOf(message, hasId: key != 0) is { } end)
                {
                    throw end;
                }

                if (message.Granted is not null)
                {
                    if (call.Link.IsLeaving)
                    {
                        return; // Unlock came first.
                    }

                    // From here on only the client knows whether it has read the grant, so only it can release the lock.
                    life.Token.ThrowIfCancellationRequested();
                    isGranted = true;
                }

                // gRPC repeats only a call that has had no answer, and a caller with an id needs none before the grant.
                unsent.Enqueue(message);
                while ((isGranted || key == 0) && unsent.TryDequeue(out ServerMessage? next))
                {
                    await responseStream.WriteAsync(next, life.Token).ConfigureAwait(false);
                }
            }

            if (!call.Link.IsLeaving)
            {
                throw Error(StatusCode.Unavailable, Closed);
            }
        }
        catch (OperationCanceledException)
        {
            throw life.IsCancellationRequested
                ? Error(StatusCode.Unavailable, Closed)
                : Error(StatusCode.DeadlineExceeded, $"the lock was not granted within {request.TimeoutMs} ms");
        }
        finally
        {
            if (!isGranted)
            {
                // A grant may be under way, but the client will never learn of it.
                call.Link.SayGoodbye(SingleLock.ToUndo(request));
            }

            call.Link.Finish();
        }
    }

    public override async Task Session(
        IAsyncStreamReader<ClientMessage> requestStream,
        IServerStreamWriter<ServerMessage> responseStream,
        ServerCallContext context)
    {
        ClientMessage first = await ReadGreetingAsync(requestStream).ConfigureAwait(false);
        GrpcCall call = await OpenAsync(context, first).ConfigureAwait(false);
        using var life = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, call.Link.Aborted);
        Task reading = ReadAsync(requestStream, call.Link, life.Token);
        try
        {
            while (await calls.NextAsync(call, life.Token).ConfigureAwait(false) is { } message)
            {
                await responseStream.WriteAsync(message, life.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            throw Error(StatusCode.Unavailable, Closed);
        }
        finally
        {
            call.Link.Finish();
            await life.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(false);
        }
    }

    public override async Task<HolderReleased> Unlock(UnlockRequest request, ServerCallContext context)
    {
        GrpcCaller caller = callerOf(context.GetHttpContext());
        ulong key = NamedCalls.KeyOf(request.Id);
        GrpcCall? open = key == 0 ? calls.Find(caller, request.Welcome) : calls.Retire(caller, key);
        open?.Link.SayGoodbye();
        if (caller.RemoteName is not null)
        {
            // A session that is not known here has been released, or will be without the client's help.
            open?.Lease?.Return();
            await (open?.Served.Task ?? Task.CompletedTask).WaitAsync(context.CancellationToken).ConfigureAwait(false);
            return new HolderReleased { IsDone = true };
        }

        // The goodbye may have come too late. This also waits for the release.
        ReleaseHolder release = key == 0
            ? new() { Member = request.Welcome.Member, Sessions = { request.Welcome.Session }, IsLast = request.IsLast }
            : new() { Key = key };
        HolderReleased answer = await calls.ReleaseAsync(caller, release).ConfigureAwait(false);
        return answer.IsDone || key == 0 ? answer : throw Error(StatusCode.Unavailable, $"{answer.Reason}; call Unlock again");
    }

    public override Task<Lease> Renew(RenewRequest request, ServerCallContext context)
    {
        GrpcCaller caller = callerOf(context.GetHttpContext());
        if (caller.RemoteName is null)
        {
            throw Error(StatusCode.FailedPrecondition, "a client on the Unix socket has no lease; use Renew only by TCP");
        }

        return calls.Find(caller, request.Welcome)?.Lease?.Renew() is { } lease
            ? Task.FromResult(lease)
            : throw Error(StatusCode.NotFound, $"session {request.Welcome.Session} has ended, and its locks are lost");
    }

    private Task<GrpcCall> OpenAsync(ServerCallContext context, ClientMessage first, ulong key = 0)
    {
        HttpContext http = context.GetHttpContext();
        GrpcCaller caller = callerOf(http);
        if (first.Hello is { } hello && http.Features.Get<ChannelShares.Excess>() is { IsAdmitted: false } excess)
        {
            if (hello.Resume is null || caller.RemoteName is not null)
            {
                throw Error(StatusCode.ResourceExhausted, excess.Reason);
            }

            excess.Admit();
        }

        return calls.OpenAsync(caller, first, key);
    }

    private static async Task<ClientMessage> ReadGreetingAsync(IAsyncStreamReader<ClientMessage> requests)
    {
        using CancellationTokenSource deadline = new((int)Limit.GreetingTimeoutMs);
        try
        {
            return await requests.MoveNext(deadline.Token).ConfigureAwait(false)
                ? requests.Current
                : throw Error(StatusCode.InvalidArgument, "no greeting: the request stream is empty; begin with Hello");
        }
        catch (OperationCanceledException)
        {
            throw Error(StatusCode.DeadlineExceeded, $"no greeting within {(int)Limit.GreetingTimeoutMs} ms; begin with Hello");
        }
    }

    private static async Task ReadAsync(IAsyncStreamReader<ClientMessage> requests, CallLink link, CancellationToken life)
    {
        try
        {
            while (await requests.MoveNext(life).ConfigureAwait(false))
            {
                await link.PostAsync(requests.Current, life).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is RpcException or Google.Protobuf.InvalidProtocolBufferException)
        {
            link.Fault(e is RpcException refusal ? refusal.Status.Detail : $"a message is no ClientMessage: {e.Message}");
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or InvalidOperationException)
        {
            // The call was cancelled, or its connection broke.
        }
        finally
        {
            link.StopReceiving();
        }
    }
}
