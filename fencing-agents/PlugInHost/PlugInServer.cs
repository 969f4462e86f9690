using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugInHost;

/// <summary>Does what the daemon asks of plug-ins. Each question is dealt with apart from the reading, so that a plug-in that hangs keeps neither others nor the daemon's end from being heard.</summary>
internal sealed class PlugInServer(Stream input, Stream output)
{
    private readonly Lock _speaking = new();
    private readonly ConcurrentDictionary<long, CancellationTokenSource> _atWork = [];
    private readonly ConcurrentDictionary<long, IFenceAgent> _agents = [];
    private readonly ConcurrentDictionary<long, TaskCompletionSource<SecretOrder>> _secrets = [];
    private volatile Dictionary<string, IFenceAgentFactory> _plugIns = [];
    private long _lastSecret;

    /// <summary>Returns when the daemon has ended.</summary>
    public void Run()
    {
        try
        {
            while (Frame.Read(input, PlugInJson.Default.HostOrder) is { } order)
            {
                Take(order);
            }
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            Console.Error.WriteLine($"clusterd-plugins exits: {error.Message}");
        }
    }

    /// <summary>Asks the daemon for a secret, and waits for it.</summary>
    /// <exception cref="FenceConfigurationException">There is none, and why.</exception>
    public string Resolve(long agent, string reference, TimeSpan patience)
    {
        long number = Interlocked.Increment(ref _lastSecret);
        var answer = new TaskCompletionSource<SecretOrder>(TaskCreationOptions.RunContinuationsAsynchronously);
        _secrets[number] = answer;
        Say(new SecretReply(number, agent, reference));
        bool isThere = answer.Task.Wait(patience);
        _secrets.TryRemove(number, out _);
        return isThere
            ? answer.Task.Result.Secret ?? throw new FenceConfigurationException(answer.Task.Result.Complaint ?? "The daemon returned no secret.")
            : throw new FenceConfigurationException($"The daemon did not answer a request for a secret within {patience.TotalSeconds:0} s.");
    }

    private void Take(HostOrder order)
    {
        switch (order)
        {
            case CancelOrder when _atWork.TryGetValue(order.Number, out CancellationTokenSource? cancelled):
                // What plug-ins do when they are cancelled is not done here.
                _ = cancelled.CancelAsync();
                break;
            case CancelOrder:
                break;
            case SecretOrder secret when _secrets.TryGetValue(secret.Number, out TaskCompletionSource<SecretOrder>? waiting):
                waiting.TrySetResult(secret);
                break;
            case SecretOrder:
                break;
            default:
                var cancellation = new CancellationTokenSource();
                _atWork[order.Number] = cancellation;
                _ = Task.Run(() => AnswerAsync(order, cancellation.Token));
                break;
        }
    }

    private async Task AnswerAsync(HostOrder order, CancellationToken cancellation)
    {
        using Activity? span = Follow(order);
        HostReply reply;
        try
        {
            reply = await CarryOutAsync(order, cancellation).ConfigureAwait(false);
        }
        catch (FenceConfigurationException error)
        {
            reply = new MisconfiguredReply(order.Number, error.Message);
        }
        catch (OperationCanceledException)
        {
            reply = new CancelledReply(order.Number);
        }
        catch (Exception error)
        {
            reply = new BrokenReply(order.Number, error.GetType().Name);
        }

        _atWork.TryRemove(order.Number, out _);
        try
        {
            Say(reply);
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            // The plug-in's answer is longer than any, or lacks what must be there.
            Say(new BrokenReply(order.Number, error.GetType().Name));
        }
    }

    private async Task<HostReply> CarryOutAsync(HostOrder order, CancellationToken cancellation)
    {
        switch (order)
        {
            case LoadOrder load:
                return Load(load);
            case DescribeOrder describe:
                return new DescribedReply(order.Number, await PlugIn(describe.Word).DescribeAsync(describe.Device, cancellation).ConfigureAwait(false));
            case MakeOrder make:
                _agents[make.Agent] = PlugIn(make.Word).Create(make.Device, new DaemonSecrets(this, make.Agent));
                return new DoneReply(order.Number);
            case ExecuteOrder execute:
                return new ExecutedReply(order.Number, await _agents[execute.Agent].ExecuteAsync(execute.Request, cancellation).ConfigureAwait(false));
            case ProbeOrder probe:
                return new ProbedReply(order.Number, await _agents[probe.Agent].ProbeAsync(probe.Request, cancellation).ConfigureAwait(false));
            case ListOrder list:
                return new ListedReply(order.Number, await _agents[list.Agent].ListAsync(list.Deadline, cancellation).ConfigureAwait(false));
            case DisposeOrder dispose:
                if (_agents.TryRemove(dispose.Agent, out IFenceAgent? agent))
                {
                    await agent.DisposeAsync().ConfigureAwait(false);
                }

                return new DoneReply(order.Number);
            default:
                throw new NotSupportedException(order.GetType().Name);
        }
    }

    private LoadedReply Load(LoadOrder load)
    {
        if (load.Protocol != HostOrder.Version)
        {
            throw new FenceConfigurationException("clusterd and clusterd-plugins are from different releases. Restart clusterd, or reinstall the package.");
        }

        IReadOnlyList<IFenceAgentFactory> found = PlugInFolder.Load(load.Folder);

        // It finds two of one word.
        _ = new FenceAgentRegistry(found);
        _plugIns = found.ToDictionary(plugIn => plugIn.AgentType, StringComparer.Ordinal);
        return new LoadedReply(load.Number, HostOrder.Version, [.. found.Select(PlugInCard.Of)]);
    }

    private IFenceAgentFactory PlugIn(string word) => _plugIns.TryGetValue(word, out IFenceAgentFactory? plugIn)
        ? plugIn
        : throw new FenceConfigurationException($"The fencing plug-in '{word}' is no longer in its folder. Put it back, or restart clusterd.");

    /// <summary>Has what a plug-in does belong to the daemon's span, as it would in the daemon itself.</summary>
    private static Activity? Follow(HostOrder order)
    {
        if (order.Trace is not { } trace)
        {
            return null;
        }

        return new Activity("fencing plug-in") { TraceStateString = order.TraceState }.SetParentId(trace).Start();
    }

    private void Say(HostReply reply)
    {
        byte[] frame = Frame.Of(reply, PlugInJson.Default.HostReply);
        try
        {
            lock (_speaking)
            {
                output.Write(frame);
            }
        }
        catch (IOException)
        {
            // The daemon has ended, which its other pipe tells too.
        }
    }
}
