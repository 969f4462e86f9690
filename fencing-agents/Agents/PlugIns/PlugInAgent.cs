using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns;

/// <summary>Stands for an agent that lives in another process. When that was started again, the agent is made again before it is asked.</summary>
internal sealed class PlugInAgent(PlugInProcess process, string word, FenceDevice device, ISecretSource secrets) : IFenceAgent
{
    private static long s_lastNumber;
    private readonly long _number = Interlocked.Increment(ref s_lastNumber);
    private readonly Lock _lock = new();
    private (ProcessLife Life, Task Made)? _home;

    /// <summary>Has the agent made.</summary>
    /// <exception cref="PlugInException">The plug-in does not answer.</exception>
    /// <exception cref="FenceConfigurationException">The device is not configured as the plug-in needs.</exception>
    public Task MakeAsync() => HomeAsync(process.Options.MakeLimit, CancellationToken.None);

    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        var deadline = new Deadline(request.Deadline);
        try
        {
            var life = await HomeAsync(request.Deadline, cancellation).ConfigureAwait(false);
            var left = deadline.Remaining;
            var reply = await life.AskAsync<ExecutedReply>(
                word,
                isAction: request.Action is FenceAction.Off or FenceAction.On,
                number => new ExecuteOrder(number, _number, request with { Deadline = left }),
                left,
                cancellation).ConfigureAwait(false);
            return reply.Result with { Detail = life.Secrets.Mask(reply.Result.Detail) };
        }
        catch (PlugInException error)
        {
            return FenceResult.Failed(error.Failure, error.Message);
        }
    }

    public async Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
    {
        try
        {
            var life = await HomeAsync(request.Deadline, cancellation).ConfigureAwait(false);
            var reply = await life.AskAsync<ProbedReply>(
                word, isAction: false, number => new ProbeOrder(number, _number, request), request.Deadline, cancellation).ConfigureAwait(false);
            return reply.Probe with { Detail = life.Secrets.Mask(reply.Probe.Detail) };
        }
        catch (PlugInException error)
        {
            // That says nothing of the device.
            return FenceProbe.From(FenceResult.Failed(FenceFailure.Device, error.Message));
        }
    }

    public async Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation)
    {
        try
        {
            var life = await HomeAsync(deadline, cancellation).ConfigureAwait(false);
            var reply = await life.AskAsync<ListedReply>(
                word, isAction: false, number => new ListOrder(number, _number, deadline), deadline, cancellation).ConfigureAwait(false);
            return reply.List with { Detail = life.Secrets.Mask(reply.List.Detail) };
        }
        catch (PlugInException error)
        {
            return new FenceTargetList([], FenceFailure.Device, error.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        ProcessLife? life;
        lock (_lock)
        {
            life = _home?.Life;
        }

        if (life is null or { IsOver: true })
        {
            return;
        }

        try
        {
            await life.AskAsync<DoneReply>(word, isAction: false, number => new DisposeOrder(number, _number), process.Options.MakeLimit, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception error) when (error is PlugInException or FenceConfigurationException)
        {
            // Nobody needs it any more.
        }

        life.Secrets.Forget(_number);
    }

    private async Task<ProcessLife> HomeAsync(TimeSpan patience, CancellationToken cancellation)
    {
        var life = await process.LiveAsync(patience, cancellation).ConfigureAwait(false);
        Task made;
        lock (_lock)
        {
            // Several may ask at once where the device takes several actions.
            if (_home is not { } home || home.Life != life || home.Made.IsFaulted)
            {
                life.Secrets.Serve(_number, secrets);
                _home = home = (life, life.AskAsync<DoneReply>(
                    word, isAction: false, number => new MakeOrder(number, _number, word, device), process.Options.MakeLimit, CancellationToken.None));
            }

            made = home.Made;
        }

        await made.WaitAsync(cancellation).ConfigureAwait(false);
        return life;
    }
}
