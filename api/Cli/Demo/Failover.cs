using System.Diagnostics;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;
using GroupWaitKinds = Cluster.Membership.GroupWaitKinds;

namespace Cluster.Api.Cli.Demo;

/// <summary>The failover itself: one node hangs, the others prove it off and take over what it held, it comes back.</summary>
internal sealed partial class Failover(
    LocalCluster cluster, DemoSettings settings, TextWriter output, ISharedFileSystem? fileSystem)
{
    private static readonly TimeSpan s_work = TimeSpan.FromSeconds(2);
    private static readonly string[] s_groups = [LocalCluster.InProcessSpace, LocalCluster.UserSpaceSpace];

    private readonly TimeSpan _stepLimit = ClusterForming.StepLimit(cluster) + settings.Cluster.Tolerance.GetValueOrDefault();

    public Timeline Timeline { get; } = new(output);

    public string Evidence { get; private set; } = "none";

    public string StoppedNode { get; private set; } = "";

    public bool StoppedNodeLed { get; private set; }

    public long ToleranceMs { get; private set; }

    public PauseReport? Pause { get; private set; }

    public IReadOnlyList<string> CheckOrder() =>
        Timeline.Check(fileSystem is null ? ExpectedSteps.Of(settings.Break) : ExpectedSteps.Of(settings.Break).WithKernel());

    public async Task RunAsync(Stopwatch clock, CancellationToken cancellation)
    {
        IReadOnlyDictionary<string, string> holds;
        ClusterDocument before;
        using (ClusterApi all = new(cluster, cluster.Nodes))
        {
            await ClusterForming.WaitAsync(cluster, all, s_groups, cancellation).ConfigureAwait(false);
            holds = await ClusterForming.WaitForJobAsync(cluster, new Dictionary<string, string>(), cancellation).ConfigureAwait(false);
            await (fileSystem?.StartAsync(cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
            Timeline.Print($"all nodes are up and taking locks after {clock.Elapsed.TotalSeconds:0.0} s");

            // Guests have probed their BMCs when they came up.
            await (cluster.IsInGuests ? Task.CompletedTask : cluster.ProbeBmcsAsync(cancellation)).ConfigureAwait(false);
            await Task.Delay(s_work, cancellation).ConfigureAwait(false);
            before = await ClusterForming.WaitAsync(cluster, all, s_groups, cancellation).ConfigureAwait(false);
        }

        using ClusterApi everybody = new(cluster, cluster.Nodes);
        TimingValues timing = await everybody.GetTimingAsync(cancellation).ConfigureAwait(false);
        ToleranceMs = timing.ToleranceMs.GetValueOrDefault();
        if (settings.Break == DemoBreak.BmcSwapped)
        {
            await new SwappedBmcs(cluster, Timeline).RunAsync(before, cancellation).ConfigureAwait(false);
            return;
        }

        ShortPause pause = new(cluster, output);
        Pause = await pause.RunAsync(Choose(before), before, timing, cancellation).ConfigureAwait(false);
        if (Pause is { SameIncarnation: false } or { LocksKept: false } or { PowerOffs: > 0 })
        {
            throw new DemoFailedException($"the pause of {Pause.Node} was within the tolerance, but had a cost");
        }

        // Another node may lead after the pause.
        before = await ClusterForming.WaitAsync(cluster, everybody, s_groups, cancellation).ConfigureAwait(false);
        NodeDefinition victim = Choose(before);
        NodeDefinition leader = cluster.Nodes.First(node => node.Name == before.Nodes.First(each => each.Leader).Name);
        List<NodeDefinition> lost = settings.Break == DemoBreak.LeaderDiesMidway ? [victim, leader] : [victim];
        List<NodeDefinition> survivors = cluster.Nodes.Except(lost).ToList();
        using ClusterApi api = new(cluster, survivors);
        WorkloadWatch workloads = new(cluster);
        await (fileSystem?.WatchAsync(victim.Name, cancellation) ?? Task.CompletedTask).ConfigureAwait(false);

        Timeline.Print("");
        Timeline.Begin(
            $"{victim.Name} ({(StoppedNodeLed ? "the leader" : "a follower")}) hangs: "
            + $"SIGSTOP to {(cluster.IsInGuests ? "its emulator" : "all its processes")}");
        victim.Power.Hang();

        await using EventStream events = new(token => api.FollowAsync(before.Position, token), _stepLimit, cancellation);
        await DownAsync(events, victim.Name, cancellation).ConfigureAwait(false);
        if (settings.Break == DemoBreak.BmcPassword)
        {
            await StayStoppedAsync(events, api, victim, survivors[0], workloads, cancellation).ConfigureAwait(false);
        }

        if (settings.Break == DemoBreak.BmcLies)
        {
            await SecondLevelAsync(events, victim.Name, workloads, cancellation).ConfigureAwait(false);
        }

        if (settings.Break == DemoBreak.LeaderDiesMidway)
        {
            leader.Power.Kill();
            Timeline.Add("leaderKilled", DateTime.UtcNow, $"{leader.Name}, the leader, dies: SIGKILL to all its processes");
        }

        await FencedAsync(events, victim, lost, cancellation).ConfigureAwait(false);
        if (fileSystem is not null)
        {
            await RestartedAsync(events, victim.Name, [.. s_groups, ISharedFileSystem.Space], cancellation).ConfigureAwait(false);
        }

        await GrantingAsync(workloads, victim, cancellation).ConfigureAwait(false);
        if (settings.Break == DemoBreak.BmcPassword)
        {
            Timeline.Print($"              the operator powers {victim.Name} on");
            victim.Power.On();
        }

        await ReturnAsync(events, victim, lost, cancellation).ConfigureAwait(false);
        await (fileSystem?.ReturnAsync(victim.Name, cancellation) ?? Task.CompletedTask).ConfigureAwait(false);

        await ClusterForming.WaitAsync(cluster, everybody, s_groups, cancellation).ConfigureAwait(false);
        Dictionary<string, string> others = holds.Where(hold => lost.Any(node => hold.Key.EndsWith("." + node.Name, StringComparison.Ordinal))).ToDictionary();
        await ClusterForming.WaitForJobAsync(cluster, others, cancellation).ConfigureAwait(false);
        await Task.Delay(s_work / 2, cancellation).ConfigureAwait(false);
        await (fileSystem?.FinishAsync(cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private NodeDefinition Choose(ClusterDocument document)
    {
        string leader = document.Nodes.First(node => node.Leader).Name;
        StoppedNode = settings.Stop switch
        {
            _ when settings.Break == DemoBreak.LeaderDiesMidway => document.Nodes.Last(node => node.Name != leader).Name,
            "leader" => leader,
            "follower" => document.Nodes.Last(node => node.Name != leader).Name,
            string name => name,
        };
        StoppedNodeLed = StoppedNode == leader;
        return cluster.Nodes.First(node => node.Name == StoppedNode);
    }

    private async Task DownAsync(EventStream events, string victim, CancellationToken cancellation)
    {
        bool IsDown(CloudEvent e) => e.Data is NodeDownData data && data.Node == victim;
        bool IsSilent(CloudEvent e) => IsDown(e) || (e.Data is NodeSuspectedData data && data.Node == victim);

        CloudEvent next = await events.NextAsync($"{victim}'s lease to expire", IsSilent, cancellation).ConfigureAwait(false);
        long silentMs = (next.Data as NodeSuspectedData)?.SilentMs ?? ((NodeDownData)next.Data).SilentMs;
        Timeline.Add("lastContact", next.Time.AddMilliseconds(-silentMs), $"the leader last heard from {victim}");
        if (!IsDown(next))
        {
            Timeline.Add("suspected", next.Time, ShortPause.SuspectText(victim, ToleranceMs));
            next = await events.NextAsync($"{victim} to be declared down", IsDown, cancellation).ConfigureAwait(false);
        }

        Timeline.Add("down", next.Time, $"{victim} declared down: {((NodeDownData)next.Data).Reason}");
        CloudEvent started = await events.NextAsync(
            "the start of fencing",
            e => e.Data is FenceAttemptStartedData { Action: FenceAttemptAction.Off } attempt && attempt.Node == victim,
            cancellation).ConfigureAwait(false);
        FenceAttemptStartedData attempt = (FenceAttemptStartedData)started.Data;
        Timeline.Add("fenceStarted", started.Time, $"fence operation {attempt.Operation}: {attempt.Executor} powers {victim} off through its BMC");
    }

    private async Task GrantingAsync(WorkloadWatch workloads, NodeDefinition victim, CancellationToken cancellation)
    {
        List<string> waiting = fileSystem is null ? ["in-process", "user-space"] : ["in-process", "user-space", "kernel"];
        long deadline = Environment.TickCount64 + (long)_stepLimit.TotalMilliseconds;
        List<(string Manager, TakeOver Found)> found = [];
        while (waiting.Count > 0)
        {
            foreach (string manager in waiting.ToList())
            {
                TakeOver? takeOver =
                    manager == "kernel" ? fileSystem?.FirstTakeOver() : workloads.FirstTakeOver(manager, victim.Name);
                if (takeOver is not null)
                {
                    found.Add((manager, takeOver));
                    waiting.Remove(manager);
                }
            }

            if (Environment.TickCount64 > deadline)
            {
                throw new DemoFailedException($"the {string.Join(" and the ", waiting)} manager did not grant {victim.Name}'s lock to another node within {_stepLimit.TotalSeconds} s");
            }

            await Task.Delay(5, cancellation).ConfigureAwait(false);
        }

        foreach ((string manager, TakeOver takeOver) in found.OrderBy(entry => entry.Found.At))
        {
            (string step, string name) = manager switch
            {
                "in-process" => ("inProcessGranting", "in-process manager"),
                "user-space" => ("userSpaceGranting", "lockd"),
                _ => ("kernelGranting", "the kernel's manager, under GFS2"),
            };
            string token = takeOver.Token.Length > 0 ? $", fencing token {takeOver.Token}" : "";
            Timeline.Add(step, takeOver.At, $"{name}: the lock that {victim.Name} held is granted to {takeOver.Node}{token}");
        }
    }

    /// <summary>No BMC takes the password: everything must stay stopped, and say why, until a human gives his word.</summary>
    private async Task StayStoppedAsync(
        EventStream events,
        ClusterApi api,
        NodeDefinition victim,
        NodeDefinition survivor,
        WorkloadWatch workloads,
        CancellationToken cancellation)
    {
        for (int failed = 1; failed <= 3; failed++)
        {
            CloudEvent ended = await events.NextAsync("the end of a fence attempt", e => e.Data is FenceAttemptEndedData data && data.Node == victim.Name, cancellation).ConfigureAwait(false);
            FenceAttemptEndedData attempt = (FenceAttemptEndedData)ended.Data;
            if (attempt.Succeeded)
            {
                throw new DemoFailedException($"attempt {attempt.Attempt} succeeded although every BMC password is wrong");
            }

            Timeline.Add("attemptFailed", ended.Time, $"attempt {attempt.Attempt} failed: {attempt.Failure}: {attempt.Detail}");
        }

        ClusterDocument document = await api.TryGetClusterAsync(cancellation).ConfigureAwait(false)
            ?? throw new DemoFailedException("no surviving node responds");
        foreach (GroupDocument group in document.Groups)
        {
            if (group.State != GroupState.Stopped
                || group.Waits?.Any(wait => wait.Kind == GroupWaitKinds.Fencing && wait.Node == victim.Name) != true)
            {
                throw new DemoFailedException($"group {group.Name} is {group.State.ToString().ToLowerInvariant()} and waits for '{string.Join("; ", group.WaitsFor)}'; it must be stopped and wait for fencing");
            }
        }

        if (workloads.LostLocks(victim.Name) > 0)
        {
            throw new DemoFailedException($"a lock of {victim.Name} was granted to another node without evidence");
        }

        ProcessResult status = await NodeCtl.RunAsync(survivor, "status").ConfigureAwait(false);
        Timeline.Print($"\nclusterctl status shows:\n\n{status.Output}{status.Error}".TrimEnd());
        Timeline.Print($"\n              the operator unplugs {victim.Name}, checks that it is off, and confirms it");
        victim.Power.Off();
        while (victim.Power.IsOn)
        {
            await Task.Delay(10, cancellation).ConfigureAwait(false);
        }

        await api.ConfirmFencedAsync(victim.Name, "demo-operator", "Unplugged; the power light is off", cancellation).ConfigureAwait(false);
    }
}
