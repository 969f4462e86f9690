using System.Collections.Concurrent;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <content>Glimpses, and what a <see cref="LockCache"/> needs.</content>
public sealed partial class LockdClient : ICacheBackend
{
    private const string LockdTooOld = "this node's lockd is of release 0.6.0; upgrade it";

    // lockd keeps a glimpse's deadline; this much later the client concludes that lockd itself is silent.
    private static readonly TimeSpan GlimpseGrace = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<ServerMessage>> _inquiries = new();
    private readonly ReportedLease _lease = new();
    private readonly bool _takesInquiries;

    event Action<int>? ICacheBackend.Pressure
    {
        add => Pressed += value;
        remove => Pressed -= value;
    }

    private event Action<int>? Pressed;

    string? ICacheBackend.CacheRefusal => _takesInquiries ? null : LockdTooOld;

    bool ICacheBackend.HoldsLease => _lease.IsHeld && !_loss.IsLost;

    /// <inheritdoc/>
    public async ValueTask<LockGlimpse> GlimpseAsync(
        string resource, TimeSpan? timeout = null, CancellationToken cancellation = default)
    {
        ResourceName name = ResourceName.Create(resource);
        TimeSpan limit = LockGlimpse.CheckTimeout(timeout);
        if (!_takesInquiries)
        {
            throw new NotSupportedException($"cannot glimpse '{name}': {LockdTooOld}");
        }

        TakeGlimpse request = new() { Request = NextNumber(), Resource = name.Text, TimeoutMs = Milliseconds(limit) };
        ClientMessage message = new() { TakeGlimpse = request };
        ServerMessage? answer =
            await InquireAsync(request.Request, message, limit + GlimpseGrace, cancellation).On(Lanes.Callers);
        return answer?.Glimpsed?.ToGlimpse()
            ?? throw new LockTimeoutException($"cannot glimpse '{name}': lockd did not answer within {limit}; is it stopped?");
    }

    async Task<FencingToken> ICacheBackend.RenewAsync(HeldLock held, int tokens, TimeSpan timeout, CancellationToken cancellation)
    {
        long askedAt = ReportedLease.NowNs;
        RenewCached request = new() { Request = NextNumber(), Lock = ((RemoteLock)held).SessionNumber, Tokens = (uint)tokens };
        ServerMessage? answer =
            await InquireAsync(request.Request, new() { RenewCached = request }, timeout, cancellation).On(Lanes.Callers);
        if (answer?.CacheRenewed is not { } renewed)
        {
            return FencingToken.None;
        }

        _lease.Set(askedAt, renewed.LeaseLeftMs);
        return new FencingToken(renewed.FirstToken);
    }

    /// <summary>Whether lockd understands <see cref="ReportProgress"/>.</summary>
    internal bool TakesProgress => _takesInquiries;

    private static uint Milliseconds(TimeSpan span) => (uint)Math.Ceiling(span.TotalMilliseconds);

    // Null: no answer in time.
    private async Task<ServerMessage?> InquireAsync(
        ulong number, ClientMessage request, TimeSpan timeout, CancellationToken cancellation)
    {
        ThrowIfLost();
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource<ServerMessage> answer = _inquiries[number] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration lost =
            Lost.UnsafeRegister(_ => answer.TrySetException(_loss.ToException(Name)), null);
        try
        {
            Send(request);
            return await answer.Task.Within(Lanes.Callers, timeout, cancellation).On(Lanes.Callers);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            _inquiries.TryRemove(number, out _);
        }
    }

    private void HandleInquiry(ServerMessage message)
    {
        if (message.AskValue is { } ask)
        {
            AnswerGlimpse(ask);
        }
        else if (message.CachePressure is { } pressure)
        {
            Pressed?.Invoke((int)Math.Min(pressure.KeepPercent, 100));
        }
        else if (_inquiries.TryGetValue(message.Glimpsed?.Request ?? message.CacheRenewed.Request, out var asked))
        {
            asked.TrySetResult(message);
        }
    }

    private void AnswerGlimpse(AskValue ask)
    {
        if (_locks.TryGetValue(ask.Lock, out RemoteLock? held))
        {
            held.AnswerGlimpse(answer => Send(new ClientMessage { PresentValue = answer.ToWire(ask.Question) }));
        }
        else
        {
            bool isUnused = _locks.TryGetValue(ask.Obstacle, out RemoteLock? obstacle) && obstacle.Recall();
            Send(new ClientMessage { PresentValue = new PresentValue { Question = ask.Question, IsUnused = isUnused } });
        }
    }
}
