using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Api.Cli.Demo;

/// <summary>The evidence, and the ways to it when something is broken.</summary>
internal sealed partial class Failover
{
    private string _evidenceEntry = "";

    /// <summary>Waits for the evidence about every lost node, in whatever order it comes.</summary>
    private async Task FencedAsync(EventStream events, NodeDefinition victim, List<NodeDefinition> lost, CancellationToken cancellation)
    {
        List<string> waiting = [.. lost.Select(node => node.Name)];
        while (waiting.Count > 0)
        {
            CloudEvent next = await events.NextAsync(
                $"evidence that {string.Join(" and ", waiting)} is stopped",
                e => (e.Data is NodeFencedData fenced && waiting.Contains(fenced.Node)) || (lost.Count > 1 && e.Data is FenceAttemptStartedData or FenceAttemptEndedData),
                cancellation).ConfigureAwait(false);
            switch (next.Data)
            {
                case FenceAttemptStartedData started:
                    Timeline.Add("attemptStarted", next.Time, $"fence operation {started.Operation}, attempt {started.Attempt}: {started.Executor} powers {started.Node} {Word(started.Action)}");
                    break;
                case FenceAttemptEndedData ended:
                    Timeline.Add("attemptEnded", next.Time, $"fence operation {ended.Operation}, attempt {ended.Attempt} {Outcome(ended)}");
                    break;
                case NodeFencedData fenced:
                    waiting.Remove(fenced.Node);
                    Fenced(next, fenced, fenced.Node == victim.Name);
                    break;
                default:
                    break;
            }
        }
    }

    private void Fenced(CloudEvent at, NodeFencedData fenced, bool isVictim)
    {
        string evidence = Words.Of(fenced.Evidence);
        if (!isVictim)
        {
            Timeline.Add("leaderObservedOff", at.Time, $"{fenced.Node} observed off: evidence {evidence}");
            if (fenced.Evidence != Api.Contract.Evidence.ObservedOff)
            {
                throw new DemoFailedException($"the evidence that {fenced.Node} is stopped is {evidence}");
            }

            return;
        }

        Evidence = evidence;
        _evidenceEntry = EntryOf(at);
        Timeline.Add(
            settings.Break == DemoBreak.BmcPassword ? "confirmed" : "observedOff",
            at.Time,
            settings.Break == DemoBreak.BmcPassword ? $"confirmed stopped by {fenced.Who}: evidence {evidence}" : $"{fenced.Node} observed off: evidence {evidence}");
    }

    /// <summary>Shows that the log entry that records the evidence also restarts every lock space.</summary>
    private async Task RestartedAsync(EventStream events, string victim, List<string> waiting, CancellationToken cancellation)
    {
        while (waiting.Count > 0)
        {
            CloudEvent next = await events.NextAsync(
                $"the restart of {string.Join(" and ", waiting)}",
                e => e.Data is GroupStartData start && waiting.Contains(start.Group),
                cancellation).ConfigureAwait(false);
            string group = ((GroupStartData)next.Data).Group;
            if (EntryOf(next) != _evidenceEntry)
            {
                throw new DemoFailedException($"{group} restarted at log entry {EntryOf(next)}, but the evidence is entry {_evidenceEntry}");
            }

            waiting.Remove(group);
            Timeline.Add("spaceRestarted", next.Time, $"that evidence, log entry {_evidenceEntry}, restarts lock space {group} without {victim}");
        }
    }

    private static string EntryOf(CloudEvent logged) => logged.Id.Split('.')[0];

    /// <summary>The BMC takes the order and stays on: that attempt fails, nothing is given away meanwhile, and the second level proves the node off.</summary>
    private async Task SecondLevelAsync(
        EventStream events, string victim, WorkloadWatch workloads, CancellationToken cancellation)
    {
        while (true)
        {
            CloudEvent next = await events.NextAsync(
                "an attempt at level 2",
                e => (e.Data is FenceAttemptEndedData ended && ended.Node == victim) || (e.Data is FenceAttemptStartedData started && started.Node == victim),
                cancellation).ConfigureAwait(false);
            switch (next.Data)
            {
                case FenceAttemptEndedData ended:
                    Timeline.Add("attemptFailed", next.Time, $"attempt {ended.Attempt} failed: {ended.Failure}: {ended.Detail}");

                    // On a machine that is very busy the time may be over before the agent has said what it saw last.
                    if (ended.Succeeded || ended.Failure is not ("still-on" or "timed-out"))
                    {
                        throw new DemoFailedException($"the result of attempt {ended.Attempt} is {ended.Failure ?? "success"} although its BMC accepts off and stays on");
                    }

                    if (workloads.LostLocks(victim) > 0)
                    {
                        throw new DemoFailedException($"a lock of {victim} was granted to another node although {victim} was still on");
                    }

                    break;
                case FenceAttemptStartedData { Level: 2 } started:
                    Timeline.Add("secondLevel", next.Time, $"attempt {started.Attempt}: {started.Executor} powers {victim} off through the level 2 device");
                    return;
                default:
                    break;
            }
        }
    }

    /// <summary>Waits until every lost node is a member again, in whatever order they come.</summary>
    private async Task ReturnAsync(EventStream events, NodeDefinition victim, List<NodeDefinition> lost, CancellationToken cancellation)
    {
        List<string> waiting = [.. lost.Select(node => node.Name)];
        while (waiting.Count > 0)
        {
            CloudEvent next = await events.NextAsync(
                $"{string.Join(" and ", waiting)} to rejoin", e => e.Data is NodeUpData data && waiting.Contains(data.Node), cancellation).ConfigureAwait(false);
            NodeUpData up = (NodeUpData)next.Data;
            waiting.Remove(up.Node);
            Timeline.Add(up.Node == victim.Name ? "rejoined" : "leaderRejoined", next.Time, $"{up.Node} rejoined as incarnation {up.Incarnation}");
        }
    }

    private static string Word(FenceAttemptAction action) => action.ToString().ToLowerInvariant();

    private static string Outcome(FenceAttemptEndedData ended) =>
        !ended.Succeeded ? $"failed: {ended.Failure}"
        : ended.Evidence == Api.Contract.Evidence.None ? "succeeded"
        : $"succeeded with evidence {Words.Of(ended.Evidence)}";
}
