namespace Cluster.Fencing;

/// <summary>One question to a device's probing agent: bounded in time, ended by an action that comes, and never an exception of a stranger's plug-in.</summary>
internal static class ProbeRun
{
    /// <summary>How long after its deadline an agent may take to end by itself.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <returns>The answer; null when an action was, or came, at the device; unless it waits, also when a probe was.</returns>
    public static async Task<T?> GuardedAsync<T>(
        ConfiguredDevice device,
        TimeSpan limit,
        bool waits,
        Func<IFenceAgent, CancellationToken, Task<T>> ask,
        Func<FenceFailure, string, T> failed,
        CancellationToken cancellation)
        where T : class
    {
        var token = waits
            ? await device.Gate.BeginProbeInTurnAsync(cancellation).ConfigureAwait(false)
            : device.Gate.TryBeginProbe(cancellation);
        if (token is null)
        {
            return null;
        }

        if (device.ProbeAtWork)
        {
            device.Gate.EndProbe();
            return failed(FenceFailure.TimedOut, $"The agent '{device.Device.Agent}' is still running an earlier request, past its deadline.");
        }

        if (!device.TryUse())
        {
            device.Gate.EndProbe();
            return null;
        }

        device.ProbeAtWork = true;
        var stop = token.Token;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(limit);
        var asked = Task.Run(
            async () =>
            {
                try
                {
                    return await ask(device.Prober!.Value, deadline.Token).ConfigureAwait(false);
                }
                finally
                {
                    device.ProbeAtWork = false;
                    device.Done();
                }
            },
            CancellationToken.None);
        try
        {
            return await asked.WaitAsync(limit + limit, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The action that came waits as long, so that an agent that obeys is done with the device by then.
            await Task.WhenAny(asked, Task.Delay(DeviceRun.ProbeGrace, CancellationToken.None)).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
        catch (Exception error) when (error is OperationCanceledException or TimeoutException)
        {
            return failed(FenceFailure.TimedOut, $"The agent '{device.Device.Agent}' did not answer within {limit.TotalSeconds:0.###} s.");
        }
        catch (FenceConfigurationException error)
        {
            return failed(FenceFailure.Configuration, error.Message);
        }
        catch (Exception error)
        {
            return failed(
                FenceFailure.Device, $"The agent '{device.Device.Agent}' failed with an unexpected {error.GetType().Name}. Report it to its author.");
        }
        finally
        {
            device.Gate.EndProbe();
            _ = asked.ContinueWith(ended => ended.Exception, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
    }

    /// <summary>The answer that nobody gave.</summary>
    public static FenceProbe Failed(FenceFailure failure, string detail) => FenceProbe.From(FenceResult.Failed(failure, detail));
}
