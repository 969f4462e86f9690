using System.Net.Sockets;
using System.Threading.Channels;
using Cluster.Api.Cli;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>The shell of <see cref="Supervisor"/>. Other threads only post inputs, and one loop applies them.</summary>
internal sealed class SupervisorLoop(
    ApiClient api, IMembershipClient cluster, ResourceRunner runner, ConditionChecker conditions, Presence presence,
    Func<Task<bool>> isMachineStopping, Action<string, string>? notifySystemd, TextWriter log)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(250);

    /// <summary>Evidence, claims and releases are events, and are read at once. All else waits for this.</summary>
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    /// <summary>While a start waits for the other nodes' reports, the service is down.</summary>
    private static readonly TimeSpan s_hurry = TimeSpan.FromMilliseconds(30);

    private readonly Supervisor _core = new();
    private readonly Channel<Action> _inputs = Channel.CreateUnbounded<Action>();
    private MonotonicTime _readAt = MonotonicTime.DistantPast;
    private MonotonicTime _notifyAt = MonotonicTime.DistantPast;
    private ReleaseTimer? _release;
    private (ServiceList Document, string Tag)? _polled;
    private bool _isReading;
    private bool _isExiting;
    private string? _lastProblem;

    /// <summary>Exits at once. Services and actions run on, for the next supervisor.</summary>
    public void Exit() => Post(() => _isExiting = true);

    /// <summary>Stops and releases the services, then exits. What an operator works on stops only with the machine.</summary>
    public void Leave() => Post(() => Watch(LeaveAsync(_core.LeavesAnyAlone)));

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync()
    {
        using var stop = new CancellationTokenSource();
        Task tick = Task.CompletedTask;
        Task<bool> input = _inputs.Reader.WaitToReadAsync(CancellationToken.None).AsTask();
        Watch(FollowAsync(stop.Token));
        Watch(presence.RunAsync(stop.Token));
        try
        {
            while (true)
            {
                await Task.WhenAny(tick, input).ConfigureAwait(false);
                while (_inputs.Reader.TryRead(out Action? next))
                {
                    next();
                }

                if (Step() is { } code)
                {
                    return code;
                }

                bool hurries = _core.AwaitsLooks;
                tick = tick.IsCompleted || hurries ? Task.Delay(hurries ? s_hurry : s_tick, CancellationToken.None) : tick;
                input = input.IsCompleted ? _inputs.Reader.WaitToReadAsync(CancellationToken.None).AsTask() : input;
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <returns>The exit code; null to go on.</returns>
    private int? Step()
    {
        if (_isExiting)
        {
            log.WriteLine("Exiting: the services keep running");
            return ExitCode.Ok;
        }

        MonotonicTime now = BootTime.Now;
        SupervisorEffects effects = _core.Advance(now, cluster.Lease.IsHeld);
        effects.Notes.ForEach(note => log.WriteLine(Words.Safe(note)));
        effects.Orders.ForEach(order => Watch(Task.Run(() => ActAsync(order))));
        effects.Conditions.ForEach(order => Watch(Task.Run(() => CheckAsync(order))));
        effects.Reports.ForEach(report => Watch(ReportAsync(report.Service, report.Request)));
        _readAt = _core.AwaitsOffer ? MonotonicTime.Min(_readAt, now + (s_tick / 2)) : _readAt;
        _readAt = _core.AwaitsLooks ? MonotonicTime.Min(_readAt, now + (s_hurry / 2)) : _readAt;
        if (!_isReading && now >= _readAt)
        {
            (_isReading, _readAt) = (true, now + s_poll);
            Watch(ReadAsync());
        }

        ShowProgress(now);
        presence.Follow(mayJoin: _core.TakesServices, mayStay: _core.TakesServices || !_core.IsEmpty, now);
        if (_release is null)
        {
            return null;
        }

        if (_core.IsEmpty)
        {
            log.WriteLine(_core.LeavesAnyAlone ? "Exiting: this node holds no service" : "Exiting: no service runs on this node");
            return ExitCode.Ok;
        }

        if (_release.HasExpired(now, _core.IsBusy, _core.HoldsAny && cluster.Current.IsConnected))
        {
            log.WriteLine("Exiting, although this node may still hold services; they move only once it is fenced or rebooted");
            return ExitCode.Refused;
        }

        return null;
    }

    /// <summary>Without this, systemd kills the supervisor and starts another, which adopts the services.</summary>
    private void ShowProgress(MonotonicTime now)
    {
        try
        {
            if (now >= _notifyAt)
            {
                _notifyAt = now + s_poll;
                notifySystemd?.Invoke("WATCHDOG=1", _core.TakesServices ? "Takes services" : "Takes no services");
            }
        }
        catch (SocketException)
        {
            // The next one may arrive in time.
        }
    }

    private async Task LeaveAsync(bool leavesAnyAlone)
    {
        bool machineRunsOn = leavesAnyAlone && !await isMachineStopping().ConfigureAwait(false);
        Post(() =>
        {
            _core.Leave(machineRunsOn);
            _release ??= new ReleaseTimer(BootTime.Now);
        });
    }

    private async Task ActAsync(ResourceOrder order)
    {
        ResourceResult result = await runner.RunAsync(order).ConfigureAwait(false);
        Post(() => _core.Finished(order.Service, result));
    }

    private async Task CheckAsync(ConditionOrder order)
    {
        bool hasPassed = await conditions.PassesAsync(order).ConfigureAwait(false);
        Post(() => _core.Checked(order, hasPassed));
    }

    private async Task ReadAsync()
    {
        ServiceList? list = await CallAsync(async () =>
        {
            _polled = await api.PollAsync("/v1/services", ApiJson.Default.ServiceList, _polled, CancellationToken.None)
                .ConfigureAwait(false);
            return _polled.Value;
        }).ConfigureAwait(false);
        Post(() =>
        {
            _isReading = false;
            if (list is not null)
            {
                _core.Observe(list, cluster.Current.Incarnation.Value);
            }
        });
    }

    private async Task ReportAsync(string service, ServiceReportRequest request)
    {
        ServiceList? after = await CallAsync(() => api.SendAsync(
            HttpMethod.Put,
            $"/v1/services/{Uri.EscapeDataString(service)}/report",
            request,
            ApiJson.Default.ServiceReportRequest,
            ApiJson.Default.ServiceList,
            CancellationToken.None)).ConfigureAwait(false);
        Post(() =>
        {
            _core.Reported(service, after, request.Incarnation, BootTime.Now);
            _readAt = after is null ? MonotonicTime.DistantPast : _readAt;
        });
    }

    /// <returns>Null if the call has failed, which is logged once for each cause.</returns>
    private async Task<ServiceList?> CallAsync(Func<Task<(ServiceList Document, string Text)>> call)
    {
        try
        {
            return (await call().ConfigureAwait(false)).Document;
        }
        catch (CliException error)
        {
            if (Interlocked.Exchange(ref _lastProblem, error.Message) != error.Message)
            {
                await log.WriteLineAsync(Words.Safe(error.Message)).ConfigureAwait(false);
            }

            return null;
        }
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        await foreach (MembershipSnapshot _ in cluster.SnapshotsAsync(stop).ConfigureAwait(false))
        {
            Post(() => _readAt = MonotonicTime.DistantPast);
        }
    }

    /// <summary>An unexpected failure ends the process, which is always safe, whereas a lost answer would stall it.</summary>
    private void Watch(Task task) => _ = task.ContinueWith(
        failed => Post(() => failed.GetAwaiter().GetResult()),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);

    private void Post(Action input) => _inputs.Writer.TryWrite(input);
}
