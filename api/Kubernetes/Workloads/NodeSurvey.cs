using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;
using FenceKind = Cluster.Membership.Protocol.FenceKind;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>
/// All that is not urgent: checks for the status, untainting, Events and NotReady Nodes. Every voter looks, which also keeps its
/// connection open for when it leads. The others look while a taint lasts. Only the node on duty changes anything.
/// </summary>
internal sealed partial class NodeSurvey(
    WorkloadContext context,
    NodeId self,
    Func<CancellationToken, Task<ClusterDocument>> readStatus,
    Action<IReadOnlyList<AttentionDocument>> publish)
{
    private const double MaxPauseSeconds = 15;

    private readonly ReleaseKeeper _keeper = new(context.Contact);
    private readonly ReleaseEvents _events = new();
    private readonly LastingTaint _taint = new();
    private readonly NotReadyWatch _notReady = new(context.Configuration.FenceNotReadyAfter, TimeProvider.System);

    private List<AttentionDocument> _found = [];
    private IReadOnlyList<string> _missing = [];
    private Deadline _nextReview = new(TimeSpan.Zero);
    private Deadline _next = new(TimeSpan.Zero);
    private double _pauseSeconds;
    private View? _last;

    public Task RunAsync(CancellationToken cancellation) => context.RepeatAsync(RoundAsync, cancellation);

    private async Task RoundAsync(CancellationToken cancellation)
    {
        Task applied = context.Runtime.NextApplied;
        View view = await context.Runtime.ReadAsync(Read, cancellation).ConfigureAwait(false);
        bool isNews = _last is null || view.DiffersFrom(_last);
        if (isNews || _next.Passed)
        {
            List<AttentionDocument> found = view.Looks ? await LookAsync(view, cancellation).ConfigureAwait(false) : [];
            foreach (AttentionDocument item in found.Where(each => _found.All(old => old.Problem != each.Problem)))
            {
                LogFinding(context.Log, item.Problem, item.Remedy);
            }

            // Most findings follow a reboot and end within seconds.
            bool isFresh = isNews || _found.Count == 0;
            _pauseSeconds = found.Count == 0 || !view.IsRegular ? MaxPauseSeconds
                : isFresh ? 1
                : Math.Min(_pauseSeconds * 1.3, MaxPauseSeconds);
            (_found, _last, _next) = (found, view, new Deadline(TimeSpan.FromSeconds(_pauseSeconds)));
            publish(found);
        }

        await applied.WaitAsync(_next.Remaining, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A release that has just become owed goes first.
        await Task.Delay(TimeSpan.FromSeconds(1), cancellation).ConfigureAwait(false);
    }

    private static Worker[] ReadUnfenced(ClusterNode node, MonotonicTime now) =>
        node.IsQuorate(now) ? EarlierBoots.Unfenced(node.State) : [];

    private static (OwedRelease Release, DateTimeOffset StoppedAt)[] ReadReleased(ClusterNode node, MonotonicTime now) =>
        node.IsQuorate(now) ? ReleaseKeeper.Of(node.State) : [];

    private View Read(ClusterNode node, MonotonicTime now)
    {
        bool acts = node.ReleaseDutyAt(now).IsMine;
        bool isFencer = context.Configuration.Fencers.Contains(node.State.FindNode(self)?.Name ?? "");
        bool isRegular = acts || isFencer || node.State.Voters.Contains(self);
        Worker[] workers = node.IsQuorate(now) ? Worker.AllOf(node.State) : [];
        bool looks = _taint.IsAmong(workers, now) || isRegular;
        return new View(
            looks,
            isRegular,
            acts,
            isFencer || context.Configuration.Fencers.Count == 0,
            looks ? workers : [],
            acts ? ReleaseEvents.Of(node.State, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) : [],
            node.Settings.Fencing.OnDown);
    }

    private async Task<List<AttentionDocument>> LookAsync(View view, CancellationToken cancellation)
    {
        List<AttentionDocument> found = [];
        IReadOnlyList<KubeNode>? nodes = null;
        try
        {
            Deadline fresh = new(ReleaseAttempt.ReportTime);
            KubeApi api = context.Begin(cancellation);
            nodes = await context.ListNodesAsync(api).ConfigureAwait(false);
            TimeSpan answeredFor = context.Contact.Answered();
            await CordonHint.GiveAsync(context, nodes, cancellation).ConfigureAwait(false);
            Worker[] unfenced = await context.Runtime.ReadAsync(ReadUnfenced, cancellation).ConfigureAwait(false);
            context.Boots.Note(nodes, unfenced, context.NodeOf);
            List<(Worker Worker, KubeNode Node)> matched = Match(view.Workers, nodes, found);
            foreach (Worker worker in _notReady.Overdue(matched, nodes, answeredFor))
            {
                if (view.Acts && (!worker.IsSilent || worker.HeldFence != 0 || worker.IsBetweenPods))
                {
                    found.Add(await FenceAsync(worker, view.OnDown, fresh, cancellation).ConfigureAwait(false));
                }
            }

            await KeepAsync(api, nodes, view.Acts, found, cancellation).ConfigureAwait(false);
            if (view.NeedsRights)
            {
                await ReviewAsync(api, found).ConfigureAwait(false);
            }

            foreach ((Worker worker, KubeNode node) in matched.Where(each => !each.Worker.IsSilent))
            {
                if (await WorkerCheck.UntaintAsync(worker, node, view.Acts).ConfigureAwait(false) is { } stays)
                {
                    found.Add(stays);
                }
                else if (view.Acts && (node.Mark?.Operation ?? worker.TaintedBy) is > 0 and var operation)
                {
                    string detail = node.Mark is null ? "the taint is gone" : $"removed the taint in boot {node.BootId}";
                    await context.ReportAsync(operation, worker.Name, ReleaseStepKind.Untainted, detail, cancellation)
                        .ConfigureAwait(false);
                }
            }

            foreach ((_, KubeNode node) in matched.Where(_ => view.Acts && context.Configuration.FenceNotReadyAfter is not null))
            {
                await node.NoteReadyAsync().ConfigureAwait(false);
            }

            await _events.CreateAsync(api, view.Events, context.NodeOf).ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            if (nodes is null)
            {
                context.Contact.Failed();
            }

            found.Add(Item("a request to Kubernetes failed", error.Message, "check the API server and the section 'kubernetes'"));
        }

        return found;
    }

    private async Task KeepAsync(
        KubeApi api, IReadOnlyList<KubeNode> nodes, bool acts, List<AttentionDocument> found, CancellationToken cancellation)
    {
        foreach (var done in await context.Runtime.ReadAsync(ReadReleased, cancellation).ConfigureAwait(false))
        {
            async Task<OwedRelease?> ReadAgainAsync() =>
                (await context.Runtime.ReadAsync(ReadReleased, cancellation).ConfigureAwait(false))
                    .Select(each => each.Release).FirstOrDefault(each => each.Operation == done.Release.Operation);

            string name = context.NodeOf(done.Release.NodeName);
            Func<Task<OwedRelease?>> readAgain = ReadAgainAsync;
            try
            {
                if (nodes.FirstOrDefault(each => each.Name == name) is { } node
                    && await _keeper.KeepAsync(api, node, done, acts ? readAgain : null).ConfigureAwait(false) is { } item)
                {
                    found.Add(item);
                }
            }
            catch (HttpFailure error)
            {
                found.Add(Item($"the stopped Node {name} can't be kept out of service", error.Message, "check the API server"));
            }
        }
    }

    private List<(Worker, KubeNode)> Match(Worker[] workers, IReadOnlyList<KubeNode> nodes, List<AttentionDocument> found)
    {
        List<(Worker Worker, KubeNode Node)> matched = [];
        ILookup<string, KubeNode> byName = nodes.ToLookup(node => node.Name);
        foreach (Worker worker in workers)
        {
            KubeNode? node = byName[context.NodeOf(worker.Name)].FirstOrDefault();
            if (WorkerCheck.Mismatch(worker, node) is not { } mismatch)
            {
                matched.Add((worker, node!));
            }
            else if (!worker.IsSilent)
            {
                found.Add(mismatch);
            }
        }

        return matched;
    }

    private async Task ReviewAsync(KubeApi api, List<AttentionDocument> found)
    {
        if (_missing.Count > 0 || _nextReview.Passed)
        {
            _missing = await KubeNode.MissingRightsAsync(api).ConfigureAwait(false);
            _nextReview = new Deadline(TimeSpan.FromMinutes(5));
        }

        if (_missing.Count > 0)
        {
            found.Add(Item(
                "clusterd lacks rights in Kubernetes",
                $"it may not {string.Join(", ", _missing)}",
                "grant them to its service account"));
        }
    }

    private async Task<AttentionDocument> FenceAsync(
        Worker worker, FenceKind kind, Deadline fresh, CancellationToken cancellation)
    {
        // An operation ends the node's lease at once, so one that can't succeed would block the locks of a working member.
        ClusterDocument status = await readStatus(cancellation).ConfigureAwait(false);
        string detail = "it is not fenced, because no fence device is ready for it";
        bool hasDevice = status.Nodes.Any(
            node => node.Id == worker.Id
                && node.ReadinessCause is null or AttentionCauses.FenceDegraded or AttentionCauses.NoFailover);
        if ((hasDevice || worker.IsSilent) && !fresh.Passed)
        {
            FenceOpen open = new()
            {
                Node = worker.Id,
                Incarnation = worker.Incarnation,
                Kind = kind,
                Reason = worker.IsBetweenPods ? "its kubelet fell silent while its daemon's pod was being replaced"
                    : worker.IsSilent ? "its daemon is down, and its Kubernetes Node stays NotReady"
                    : $"its Kubernetes Node was NotReady for {context.Configuration.FenceNotReadyAfter?.TotalSeconds} s",
                Requester = FenceOperation.ByCluster,
                Limited = true,
            };
            var lift = new FenceOverride
            {
                Operation = worker.HeldFence,
                Who = FenceOperation.ByNotReadyLimit,
                Reason = open.Reason,
            };
            NodeDown down = new()
            {
                Node = worker.Id,
                Incarnation = worker.Incarnation,
                FenceKind = kind,
                Reason = open.Reason,
                BetweenPods = true,
            };
            Command command = worker.IsBetweenPods ? new Command { NodeDown = down }
                : worker.HeldFence == 0 ? new Command { FenceOpen = open }
                : new Command { FenceOverride = lift };
            CommandOutcome? outcome = await context.SubmitAsync(command, cancellation).ConfigureAwait(false);
            detail = outcome is { Accepted: false } refusal ? refusal.Detail : "its fencing was requested";
        }

        return Advice.Warning(
            AttentionCauses.Kubernetes, worker.Name, $"{worker.Name} stays NotReady", detail, "check its kubelet");
    }

    private static AttentionDocument Item(string headline, string detail, string remedy) =>
        Advice.Warning(AttentionCauses.Kubernetes, "kubernetes", headline, detail, remedy);

    [LoggerMessage(6102, LogLevel.Warning, "Kubernetes: {Problem}; {Remedy}")]
    private static partial void LogFinding(ILogger log, string problem, string remedy);

    private sealed record View(
        bool Looks, bool IsRegular, bool Acts, bool NeedsRights, Worker[] Workers, NodeEvent[] Events, FenceKind OnDown)
    {
        public bool DiffersFrom(View other) =>
            (Looks, Acts) != (other.Looks, other.Acts)
            || !Workers.SequenceEqual(other.Workers)
            || !Events.SequenceEqual(other.Events);
    }
}
