using System.Runtime.InteropServices;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// SIGTERM and SIGINT: the first asks for an orderly end, the second for an end at once. SIGUSR2 and SIGHUP ask for a restart in
/// place.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    /// <summary>Whoever ends a process and its group, as <c>timeout</c> does, signals the process twice at once: that is one wish.</summary>
    internal static readonly TimeSpan SameWish = TimeSpan.FromMilliseconds(500);

    private const PosixSignal SigUsr2 = (PosixSignal)12;

    private readonly TaskCompletionSource<long> _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _hurry = new();
    private readonly TimeProvider _time;
    private readonly PosixSignalRegistration _term;
    private readonly PosixSignalRegistration _interrupt;
    private readonly PosixSignalRegistration _user;
    private readonly PosixSignalRegistration _hangUp;

    public StopSignals(TimeProvider time)
    {
        _time = time;
        _term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Take);
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Take);
        _user = PosixSignalRegistration.Create(SigUsr2, AskForRestart);
        _hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, AskForRestart);
    }

    /// <summary>Completes with the first signal.</summary>
    public Task Stop => _stop.Task;

    /// <summary>Called for each SIGUSR2 and SIGHUP.</summary>
    public Action? RestartAsked { get; set; }

    /// <summary>Signalled with the second.</summary>
    public CancellationToken Hurry => _hurry.Token;

    public void Dispose()
    {
        _term.Dispose();
        _interrupt.Dispose();
        _user.Dispose();
        _hangUp.Dispose();
        _hurry.Dispose();
    }

    /// <summary>A signal came.</summary>
    internal void Received()
    {
        long now = _time.GetTimestamp();
        if (!_stop.TrySetResult(now) && _time.GetElapsedTime(_stop.Task.Result, now) >= SameWish)
        {
            _hurry.Cancel();
        }
    }

    private void AskForRestart(PosixSignalContext context)
    {
        context.Cancel = true;
        RestartAsked?.Invoke();
    }

    private void Take(PosixSignalContext context)
    {
        context.Cancel = true;
        Received();
    }
}
