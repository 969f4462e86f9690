using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Http;

/// <summary>
/// Carries out the writes of one request within a bounded time. Without a leader in sight a command is not even handed in, so that "no quorum" can promise that
/// nothing was done. In a dry run nothing is handed in at all: the command is tried on a copy of the state, whose own rules speak.
/// </summary>
internal sealed class ClusterWriter(ICluster cluster, ApiLimits limits)
{
    private static readonly TimeSpan s_recordWait = TimeSpan.FromSeconds(2);

    private ICluster? _after;

    /// <summary>True when the request only asks what would be: then nothing may change anywhere. What does not go through this writer has to heed it by itself.</summary>
    public bool IsDry { get; set; }

    /// <summary>What the request is about, in words, for the audit: what was submitted, unless its endpoint has said it better. Null when it has not come so far.</summary>
    public string? Deed { get; set; }

    /// <summary>The author of an action in the history; null if the request names none, and its sender stands there.</summary>
    public string? Who { get; set; }

    /// <summary>The node that an action concerns, if any.</summary>
    public string? Node { get; set; }

    /// <summary>The cluster with the effect of what was submitted: as it is, or in a dry run as it would be.</summary>
    public ICluster After => _after ?? cluster;

    /// <summary>What the submitted commands stop or end; see <see cref="WriteWarnings"/>.</summary>
    public List<string> Warnings { get; } = [];

    private string Author => Who ?? (Caller.Current is { Name.Length: > 0 } named ? named.Name : Caller.Current?.Origin ?? "");

    /// <param name="what">What is asked, as the beginning of a sentence.</param>
    /// <param name="command">The command.</param>
    /// <param name="cancellation">The caller went away.</param>
    /// <param name="needsQuorum">False for what is to bring quorum about: a leader is enough.</param>
    /// <exception cref="ProblemException">It was refused, or there is no quorum, or it was not committed in time.</exception>
    public async Task<CommandOutcome> SubmitAsync(string what, Command command, CancellationToken cancellation, bool needsQuorum = true)
    {
        Deed ??= what;
        if (command.Notes.Count == 0 && WriteNotes.Of(command, what, Author, Node) is { } note)
        {
            command.Notes.Add(note);
        }

        command.RequiredLevel = Math.Max(command.RequiredLevel, FeatureLevels.NeededBy(command));
        ClusterDocument seen = await WaitForLeaderAsync(what, needsQuorum, cancellation).ConfigureAwait(false);
        await WaitForLevelAsync(what, command.RequiredLevel, seen, cancellation).ConfigureAwait(false);
        if (EngineGuard.MayRefuse(seen.Engine.Traits(), command))
        {
            // A node that was added through another member a moment ago counts.
            await CatchUpAsync(what, cancellation).ConfigureAwait(false);
            await EngineGuard.CheckAsync(what, command, After, cancellation).ConfigureAwait(false);
        }

        // The forecast of a large cluster would slow a long series of writes down.
        if (WriteWarnings.MayEndFailover(command) && (IsDry || !seen.IsLarge())
            && await WriteWarnings.OfAsync(command, After, cancellation).ConfigureAwait(false) is { } warning)
        {
            Warnings.Add(warning);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(limits.CommitWait);
        CommandOutcome outcome;
        try
        {
            outcome = IsDry
                ? await TryAsync(command, limit.Token).ConfigureAwait(false)
                : await cluster.SubmitAsync(command, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
            throw IsDry
                ? NotNewest(what)
                : NotCommitted(what, now);
        }

        return outcome.Accepted ? outcome : throw Problems.Refused(what, outcome);
    }

    /// <summary>
    /// Records what was done outside the log, even if the caller has gone. Such a write needs no quorum, and so does not fail
    /// for want of its record: the audit line says so instead.
    /// </summary>
    public async Task RecordAsync(string action, string what, string? node)
    {
        Deed ??= what;
        if (IsDry)
        {
            return;
        }

        Command command = new() { RequiredLevel = FeatureLevels.Notes, HistoryNote = new() };
        command.Notes.Add(WriteNotes.Action(action, what, Author, node));
        using var limit = new CancellationTokenSource(s_recordWait);
        try
        {
            ClusterDocument now = await cluster.ReadAsync(limit.Token).ConfigureAwait(false);
            if (now.FeatureLevel >= FeatureLevels.Notes
                && !(now.Quorum.Quorate && (await cluster.SubmitAsync(command, limit.Token).ConfigureAwait(false)).Accepted))
            {
                Deed += " (not in the history)";
            }
        }
        catch (OperationCanceledException)
        {
            Deed += " (perhaps not in the history)";
        }
    }

    /// <summary>Waits until this node knows what others changed before.</summary>
    /// <param name="what">What is asked, as the beginning of a sentence.</param>
    /// <param name="cancellation">The caller went away.</param>
    /// <exception cref="ProblemException">There is no quorum.</exception>
    public async Task CatchUpAsync(string what, CancellationToken cancellation)
    {
        await WaitForLeaderAsync(what, needsQuorum: true, cancellation).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(limits.CommitWait);
        try
        {
            await cluster.CatchUpAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw NotNewest(what);
        }
    }

    private async Task<CommandOutcome> TryAsync(Command command, CancellationToken cancellation)
    {
        // What others changed a moment ago counts, as it would for the real one.
        await cluster.CatchUpAsync(cancellation).ConfigureAwait(false);
        (CommandOutcome outcome, _after) = await After.TryAsync(command, cancellation).ConfigureAwait(false);
        return outcome;
    }

    /// <summary>Waits until the end of a node is recorded that was still up when an operator confirmed it.</summary>
    /// <param name="what">What was asked, as the beginning of a sentence.</param>
    /// <param name="before">The node as it was.</param>
    /// <param name="isVoid">Whether the node, as it is now, has outlived the confirmation.</param>
    /// <param name="cancellation">The caller went away.</param>
    /// <exception cref="ProblemException">It has, or its end was not recorded in time.</exception>
    public async Task<NodeDocument> ConfirmedAsync(
        string what, NodeDocument before, Func<NodeDocument, bool> isVoid, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
            NodeDocument? node = now.Nodes.FirstOrDefault(each => each.Name == before.Name);

            // A node that has left holds nothing, so the confirmation takes only its vote.
            bool isDemoted = before.State == NodeState.Left && !now.Quorum.Voters.Contains(before.Name);
            if (node is not null && (node.State == NodeState.Fenced || node.Incarnation != before.Incarnation || isDemoted))
            {
                return node;
            }

            if (node is not null && isVoid(node))
            {
                throw Problems.WordNotTaken(what, $"{node.Name} was heard again, so it is still running");
            }

            if (Stopwatch.GetElapsedTime(started) > limits.CommitWait)
            {
                throw NotCommitted(what, now);
            }

            await Task.Delay(limits.LeaderPoll, cancellation).ConfigureAwait(false);
        }
    }

    private static ProblemException NotCommitted(string what, ClusterDocument now) =>
        Problems.NotCommitted(what, now.Quorum.Quorate, NoQuorumAdvice.RemedyIn(now));

    private static ProblemException NotNewest(string what) => Problems.NoQuorum(what, "no majority confirmed in time that this node's state is up to date");

    /// <summary>A raise that is under way is waited for; the startup grace is longer than a caller waits.</summary>
    private async Task WaitForLevelAsync(string what, uint needed, ClusterDocument seen, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        while (PendingLevel.WaitFor(needed, seen) is { } wait)
        {
            if (Stopwatch.GetElapsedTime(started) > limits.LeaderWait)
            {
                throw new ProblemException(
                    ProblemKinds.WrongState, $"{what} must wait: {wait}. Nothing was changed; try again then.")
                {
                    RetryAfterSeconds = 5,
                };
            }

            await Task.Delay(limits.LeaderPoll, cancellation).ConfigureAwait(false);
            seen = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        }
    }

    private async Task<ClusterDocument> WaitForLeaderAsync(string what, bool needsQuorum, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
            QuorumDocument quorum = now.Quorum;
            if (quorum.Quorate || (!needsQuorum && quorum.Leader is not null))
            {
                return now;
            }

            if (Stopwatch.GetElapsedTime(started) > limits.LeaderWait)
            {
                throw Problems.NoQuorum(
                    what,
                    quorum.Leader is null
                        ? "this node sees no leader, so it has no quorum"
                        : quorum.Missing.Count > 0 ? $"the cluster waits for {Advice.Few(quorum.Missing)}"
                        : $"this node has lost its lease from {quorum.Leader}",
                    NoQuorumAdvice.RemedyIn(now));
            }

            await Task.Delay(limits.LeaderPoll, cancellation).ConfigureAwait(false);
        }
    }
}
