using System.Globalization;
using System.Net.Sockets;
using Cluster.Linux;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Tells the service manager (systemd) how the daemon is, by the protocol of sd_notify(3): datagrams of lines to a Unix socket. Does nothing where no service
/// manager has asked for it.
/// </summary>
internal sealed class ServiceStatus : IDisposable
{
    private static readonly TimeSpan s_unsettled = TimeSpan.FromSeconds(1);

    private readonly ServiceNotifier? _manager;

    /// <summary>Makes one that tells it to a socket.</summary>
    /// <param name="address">A path, or <c>@name</c> for an abstract socket; null or empty: nobody listens.</param>
    /// <param name="watchdog">After which silence the manager ends the daemon; null: never.</param>
    public ServiceStatus(string? address, TimeSpan? watchdog)
    {
        _manager = ServiceNotifier.Open(address, sendTimeoutMs: 1000);

        // Half of it, as sd_watchdog_enabled(3) advises: one sign may be late.
        SignEvery = _manager is null ? null : watchdog / 2;
    }

    /// <summary>How often the manager wants a sign of life; null: never.</summary>
    public TimeSpan? SignEvery { get; }

    /// <summary>Takes what the manager left in the environment, so that programs that the daemon starts don't speak for it.</summary>
    public static ServiceStatus Take()
    {
        string? address = Take(ServiceNotifier.AddressVariable);
        string? microseconds = Take("WATCHDOG_USEC");
        string? process = Take("WATCHDOG_PID");
        bool isMeant = process is null || process == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        return new ServiceStatus(
            address,
            isMeant && long.TryParse(microseconds, CultureInfo.InvariantCulture, out long limit) && limit > 0 ? TimeSpan.FromMicroseconds(limit) : null);
    }

    /// <summary>The daemon can't start yet. The start timeout is not extended, so that the machine's boot goes on.</summary>
    public void Waiting(string status) => Tell("WATCHDOG=1", status);

    /// <summary>The daemon serves.</summary>
    /// <param name="status">For people, one line.</param>
    public void Ready(string status) => Tell("READY=1", status);

    /// <summary>The daemon has begun to end.</summary>
    /// <param name="status">For people, one line.</param>
    public void Stopping(string status) => Tell("STOPPING=1", status);

    /// <summary>The stop may take so much longer, whatever the unit's timeout is.</summary>
    public void ExtendStop(TimeSpan time, string status) => Tell($"EXTEND_TIMEOUT_USEC={(long)time.TotalMicroseconds}", status);

    /// <summary>The daemon ends in order to be restarted. Not as STOPPING: after a restart in place the unit stays active.</summary>
    public void Restarting() => Tell("WATCHDOG=1", "restarting");

    /// <summary>Gives signs of life for as long as the node gives them.</summary>
    /// <remarks>
    /// Each sign adds the tolerance to the unit's timeout, so that the manager ends no daemon that the cluster waits for (L5).
    /// </remarks>
    /// <param name="answer">Asks the node; what it says of itself is the status. While it does not answer, no sign is given.</param>
    /// <param name="isSettled">Whether the status is likely to stay. One that is not, as right after the start, is renewed each second: somebody is looking at it.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task GiveSignsAsync(
        Func<CancellationToken, Task<(string Status, TimeSpan Tolerance)>> answer,
        Func<bool> isSettled,
        CancellationToken cancellation)
    {
        if (SignEvery is not { } pause)
        {
            return;
        }

        using var timer = new PeriodicTimer(pause);
        try
        {
            do
            {
                timer.Period = isSettled() || pause < s_unsettled ? pause : s_unsettled;
                (string status, TimeSpan tolerance) = await answer(cancellation).ConfigureAwait(false);
                Tell($"WATCHDOG=1\nWATCHDOG_USEC={(long)((2 * pause) + tolerance).TotalMicroseconds}", status);
            }
            while (await timer.WaitForNextTickAsync(cancellation).ConfigureAwait(false));
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            // The daemon ends.
        }
    }

    /// <inheritdoc />
    public void Dispose() => _manager?.Dispose();

    private static string? Take(string variable)
    {
        string? value = Environment.GetEnvironmentVariable(variable);
        Environment.SetEnvironmentVariable(variable, null);
        return value;
    }

    private void Tell(string state, string status)
    {
        try
        {
            _manager?.Notify(state, status);
        }
        catch (SocketException)
        {
            // A manager that can't be told is no reason to fail: it sees by itself that signs are missing.
        }
    }
}
