using System.Collections.Concurrent;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Links;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Wire;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Inspection;

/// <summary>
/// Puts operators' questions to members of groups, wherever they run: those of this node over the member socket, others through their node's daemon.
/// Nothing of it passes the loop, and a question that is lost is a question without answer.
/// </summary>
internal sealed class Inspector(NodeId self, PeerLinks links, MemberSocketServer members, ILogger logger) : IAsyncDisposable
{
    /// <summary>How long a member may think about a question that another daemon passed on: whoever asked has given up by then.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    /// <summary>The same for the daemon itself, which reads the journal for a report.</summary>
    private static readonly TimeSpan s_daemonTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_admissionTimeout = TimeSpan.FromSeconds(3);

    private const int MostServed = 64;

    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<string>> _open = new();
    private readonly OwnedTasks _serving = new(logger);
    private readonly CancellationTokenSource _stop = new();
    private ulong _last;

    /// <summary>What answers the questions to member 0, which is the daemon itself, by the question's first word.</summary>
    public ConcurrentDictionary<string, Func<string, CancellationToken, Task<string>>> Topics { get; } = new();

    /// <summary>Puts a question to a member.</summary>
    /// <param name="node">The node on which it runs.</param>
    /// <param name="member">The member.</param>
    /// <param name="question">See <see cref="Client.GroupJoinOptions.Inspect"/>.</param>
    /// <param name="cancellation">Ends the waiting. There is no other end to it: messages may be lost.</param>
    /// <exception cref="InspectionException">It can't be reached, or has no answer.</exception>
    /// <exception cref="OperationCanceledException">The token was signalled before the answer came.</exception>
    public Task<string> AskAsync(NodeId node, MemberId member, string question, CancellationToken cancellation) =>
        node == self ? AskHereAsync(member, question, cancellation) : AskPeerAsync(node, member, question, cancellation);

    /// <summary>Puts a joiner's question to members; see <see cref="Client.GroupJoinOptions.Admission"/>.</summary>
    /// <returns>The first answer that is not empty, and whose it is; null if there is none.</returns>
    public async Task<string?> FindObjectionAsync(
        IEnumerable<GroupMember> asked, string question, Action<GroupMember> unanswered, CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(s_admissionTimeout);
        string?[] objections = await Task.WhenAll(asked.Select(async member =>
        {
            try
            {
                string answer = await AskAsync(member.Node, member.Id, question, deadline.Token).ConfigureAwait(false);
                return answer.Length == 0 ? null : $"member {member.Id.Value} on {member.NodeName} objects: {answer}";
            }
            catch (Exception e) when (e is InspectionException or OperationCanceledException)
            {
                // A member that is hung, or of an earlier release, must not keep others out.
                unanswered(member);
                return null;
            }
        })).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return objections.FirstOrDefault(objection => objection is not null);
    }

    /// <summary>Puts an admission question to a joiner on this node.</summary>
    /// <returns>Whether it has no objection; null without an answer, as from a client before release 0.9.0.</returns>
    public async Task<bool?> JoinerAgreesAsync(
        MemberSession joiner, ulong request, string question, CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(s_admissionTimeout);
        try
        {
            return (await members.AskJoinerAsync(joiner, request, question, deadline.Token).ConfigureAwait(false)).Length == 0;
        }
        catch (Exception e) when (e is InspectionException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Takes what another daemon asks or answers; never waits.</summary>
    public void Take(NodeId from, PeerEnvelope envelope)
    {
        switch (envelope.KindCase)
        {
            case PeerEnvelope.KindOneofCase.InspectAsk when _serving.Count < MostServed:
                _serving.Own(ServeAsync(from, envelope.InspectAsk));
                break;
            case PeerEnvelope.KindOneofCase.InspectAnswer when _open.TryGetValue(envelope.InspectAnswer.Inspection, out TaskCompletionSource<string>? asked):
                if (envelope.InspectAnswer.Problem.Length == 0)
                {
                    asked.TrySetResult(envelope.InspectAnswer.Answer);
                }
                else
                {
                    asked.TrySetException(new InspectionException(envelope.InspectAnswer.Problem));
                }

                break;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _serving.AllAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private Task<string> AskHereAsync(MemberId member, string question, CancellationToken cancellation) =>
        member == MemberId.None && question.Split(' ', 2) is [var topic, var text] && Topics.TryGetValue(topic, out var answer)
            ? answer(text, cancellation)
            : members.InspectAsync(member, question, cancellation);

    private async Task<string> AskPeerAsync(NodeId node, MemberId member, string question, CancellationToken cancellation)
    {
        ulong number = Interlocked.Increment(ref _last);
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[number] = answer;
        try
        {
            var ask = new InspectAsk { Inspection = number, Member = member.Value, Question = question };
            if (!links.TrySend(node, new PeerEnvelope { InspectAsk = ask }))
            {
                throw new InspectionException($"there is no connection to node {node.Value} at the moment");
            }

            return await answer.Task.WaitAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            _open.TryRemove(number, out _);
        }
    }

    private async Task ServeAsync(NodeId from, InspectAsk asked)
    {
        await Task.Yield();
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        patience.CancelAfter(asked.Member == MemberId.None.Value ? s_daemonTimeout : s_patience);
        var answer = new InspectAnswer { Inspection = asked.Inspection };
        try
        {
            answer.Answer = await AskHereAsync(new MemberId(asked.Member), asked.Question, patience.Token).ConfigureAwait(false);
        }
        catch (InspectionException e)
        {
            answer.Problem = e.Message;
        }

        links.TrySend(from, new PeerEnvelope { InspectAnswer = answer });
    }
}
