using Cluster.Fencing.PlugIns.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Fencing.PlugIns;

/// <summary>
/// Fencing plug-ins of others, run in a process of their own: one that breaks down, leaks or never ends harms neither the daemon nor its lease. The process is started again when a plug-in is
/// needed and it has ended, after a pause that grows with each short life. It ends with the daemon, however that ends.
/// </summary>
public sealed class PlugInProcess : IAsyncDisposable
{
    private const string Loading = "(being loaded)";
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_endPatience = TimeSpan.FromSeconds(3);
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly LateLog _log = new();
    private readonly PlugInOptions _options;
    private readonly RestartPause _pause;
    private Task<ProcessLife>? _life;
    private bool _isDisposed;

    private PlugInProcess(PlugInOptions options)
    {
        _options = options;
        _pause = new RestartPause(options.Time);
    }

    /// <summary>The plug-ins that were found when it was started.</summary>
    public IReadOnlyList<IFenceAgentFactory> PlugIns { get; private set; } = [];

    internal PlugInOptions Options => _options;

    /// <summary>Starts the process and has it load all plug-ins.</summary>
    /// <exception cref="FenceConfigurationException">Something is wrong with the program, the folder or a plug-in; the message says with which and what to do.</exception>
    public static async Task<PlugInProcess> StartAsync(PlugInOptions options)
    {
        var process = new PlugInProcess(options);
        try
        {
            (var life, var cards) = await process.BeginAsync().ConfigureAwait(false);
            process._life = Task.FromResult(life);
            process.PlugIns = [.. cards.Select(card => new PlugInFactory(process, card))];
            return process;
        }
        catch (PlugInException error)
        {
            throw new FenceConfigurationException(error.Message);
        }
    }

    /// <summary>From now on the plug-ins' process is told of in this log, and what was to be told before.</summary>
    public void LogTo(ILogger<PlugInProcess> log) => _log.Begin(log);

    /// <summary>Ends the process, and what it started.</summary>
    public async ValueTask DisposeAsync()
    {
        Task<ProcessLife>? life;
        lock (_lock)
        {
            (_isDisposed, life) = (true, _life);
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        if (life is not null)
        {
            // One that is just being started ends by itself when the daemon has.
            await ((Task)life).WaitAsync(s_farewell).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (life.IsCompletedSuccessfully)
            {
                await life.Result.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>The process as it lives; started again if it has ended.</summary>
    /// <param name="patience">How long that may take.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="PlugInException">It is not there in time; nobody was asked anything.</exception>
    /// <exception cref="FenceConfigurationException">It can't be started any more, or a plug-in can't be loaded.</exception>
    internal async Task<ProcessLife> LiveAsync(TimeSpan patience, CancellationToken cancellation)
    {
        Task<ProcessLife> life;
        lock (_lock)
        {
            if (_isDisposed)
            {
                throw new PlugInException(FenceFailure.Device, "The daemon is shutting down, and its fencing plug-ins have stopped.");
            }

            if (_life is null or { IsFaulted: true } or { IsCanceled: true } or { IsCompletedSuccessfully: true, Result.IsOver: true })
            {
                if (_pause.Left is var pause && pause > patience)
                {
                    throw new PlugInException(
                        FenceFailure.Device, $"The fencing plug-in process has exited {_pause.ShortLives} times in a row; it restarts in {pause.TotalSeconds:0.#} s. See the daemon's log for the cause.");
                }

                _life = AgainAsync(_life);
            }

            life = _life;
        }

        try
        {
            return await life.WaitAsync(patience, cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new PlugInException(FenceFailure.Device, $"The fencing plug-in process did not restart within {patience.TotalSeconds:0.###} s, so nothing was done. Try again.");
        }
    }

    private async Task<ProcessLife> AgainAsync(Task<ProcessLife>? former)
    {
        // Not under the caller's lock.
        await Task.Yield();
        if (former is { IsCompletedSuccessfully: true })
        {
            await EndAsync(former.Result).ConfigureAwait(false);
        }

        TimeSpan pause;
        lock (_lock)
        {
            pause = _pause.Left;
        }

        await Task.Delay(pause, _options.Time, _stop.Token).ConfigureAwait(false);
        return (await BeginAsync().ConfigureAwait(false)).Life;
    }

    /// <summary>
    /// Waits for the end of a process that takes no more questions, but not for ever: one that waits for a disk can't be killed before that answers. What was asked of it has no end until it has
    /// one, so those devices stay busy; all others go on with the next process.
    /// </summary>
    private async Task EndAsync(ProcessLife life)
    {
        await life.Ended.WaitAsync(s_endPatience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (life.Ended.IsCompleted)
        {
            await life.DisposeAsync().ConfigureAwait(false);
            return;
        }

        _log.Tell(to => PlugInLog.Lingers(to, life.Id, s_endPatience.TotalSeconds));

        // Or a plug-in that is caught again each time would leave one process after the other behind without any pause.
        NoteEnd();
    }

    private async Task<(ProcessLife Life, IReadOnlyList<PlugInCard> PlugIns)> BeginAsync()
    {
        lock (_lock)
        {
            _pause.Began();
        }

        var life = new ProcessLife(_options, _log, NoteEnd);
        try
        {
            var loaded = await life.AskAsync<LoadedReply>(
                Loading, isAction: false, number => new LoadOrder(number, HostOrder.Version, _options.Folder), _options.LoadLimit, CancellationToken.None).ConfigureAwait(false);
            _log.Tell(to => PlugInLog.Loaded(to, life.Id, loaded.PlugIns.Count > 0 ? string.Join(", ", loaded.PlugIns.Select(plugIn => plugIn.Word)) : "none"));
            return (life, loaded.PlugIns);
        }
        catch (PlugInException) when (life.IsOver)
        {
            await life.DisposeAsync().ConfigureAwait(false);
            throw new FenceConfigurationException($"The fencing plug-ins in {_options.Folder} could not be loaded by {_options.Program}: {life.Epitaph}");
        }
        catch
        {
            await life.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private void NoteEnd()
    {
        lock (_lock)
        {
            _pause.Ended();
        }
    }
}
