using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Tests;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cluster.Locks.Clients.Tests;

/// <summary>Gives each call an id, always unlocks it, repeats what is unavailable, and ends a wait with a try.</summary>
internal sealed class GrpcClient(string socket) : IOtherClient
{
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    private readonly GrpcChannel _channel =
        GrpcChannel.ForAddress("http://localhost", new() { HttpHandler = UnixHttp.Handler(socket), DisposeHttpClient = true });

    private LockService.LockServiceClient Service => new(_channel);

    public async Task<Situation.Handle?> TryAsync(string name, TimeSpan timeout, CancellationToken cancellation)
    {
        if (timeout == TimeSpan.Zero)
        {
            return ResultOf(await AskAsync(name, timeout, cancellation));
        }

        Call? call = null;
        await Eventually.Holds(
            async () => (call = await AskAsync(name, timeout, cancellation)).Code != StatusCode.Unavailable, "a lockd");
        cancellation.ThrowIfCancellationRequested();
        return ResultOf(call!.Code == StatusCode.DeadlineExceeded ? await AskAsync(name, TimeSpan.Zero, cancellation) : call);
    }

    public ValueTask DisposeAsync()
    {
        _channel.Dispose();
        return default;
    }

    private static Situation.Handle? ResultOf(Call call) => call.Code switch
    {
        StatusCode.OK => new(call, call.Ended),
        StatusCode.Aborted => null,
        _ => throw new IOtherClient.FailedException(call.Code.ToString()),
    };

    private async Task<Call> AskAsync(string name, TimeSpan timeout, CancellationToken cancellation)
    {
        LockRequest request = new() { Id = Guid.NewGuid().ToString(), Space = "s", Resource = name };
        request.TimeoutMs = (uint)(timeout == TimeSpan.Zero ? s_answerTimeout : timeout).TotalMilliseconds;
        request.Flags.AddRange(timeout == TimeSpan.Zero ? [Flag.NoQueue] : []);
        Call call = new(Service, request);
        await call.AwaitGrantAsync(cancellation);
        return call;
    }

    private sealed class Call(LockService.LockServiceClient service, LockRequest request) : IAsyncDisposable
    {
        private readonly AsyncServerStreamingCall<ServerMessage> _call = service.Lock(request);
        private readonly CancellationTokenSource _ended = new();
        private Task _watching = Task.CompletedTask;

        public StatusCode Code { get; private set; }

        public CancellationToken Ended => _ended.Token;

        public async Task AwaitGrantAsync(CancellationToken cancellation)
        {
            try
            {
                while (await _call.ResponseStream.MoveNext(cancellation) && _call.ResponseStream.Current.Granted is null)
                {
                }

                _watching = WatchAsync();
            }
            catch (RpcException e)
            {
                Code = e.StatusCode;
                await DisposeAsync();
            }
        }

        public async ValueTask DisposeAsync()
        {
            try
            {
                await service.UnlockAsync(new UnlockRequest { Id = request.Id });
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && Code == StatusCode.Unavailable)
            {
                // The request has not reached a lockd either.
            }

            _call.Dispose();
            await _watching;
            _ended.Dispose();
        }

        private async Task WatchAsync()
        {
            await GrpcNode.EndOfAsync(_call.ResponseStream);
            await _ended.CancelAsync();
        }
    }
}
