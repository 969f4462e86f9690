using System.Collections.Concurrent;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Runtime.Inspection;

namespace Cluster.Runtime.MemberSocket;

/// <summary>Questions to local members that are not answered yet.</summary>
internal sealed class MemberInspections(MemberSessions sessions)
{
    // A client that reads nothing must not make this process grow.
    private const int MostWaiting = 64;

    private readonly ConcurrentDictionary<ulong, (MemberConnection Asked, TaskCompletionSource<string> Answer)> _open = new();
    private ulong _last;

    /// <summary>Puts a question to a member of a group that runs on this node.</summary>
    /// <exception cref="InspectionException">It can't be reached, or gave no answer.</exception>
    /// <exception cref="OperationCanceledException">The token was signalled before it answered.</exception>
    public Task<string> AskAsync(MemberId member, string question, CancellationToken cancellation) =>
        PutAsync(sessions.FindConnection(member), new Inspect { Member = member.Value, Question = question }, cancellation);

    /// <summary>The same for a process whose join with this request number is under way.</summary>
    public Task<string> AskJoinerAsync(MemberSession joiner, ulong request, string question, CancellationToken cancellation) =>
        PutAsync(joiner.Connection, new Inspect { JoinRequest = request, Question = question }, cancellation);

    /// <summary>
    /// Asks a member's process about no member, which every release of the client library answers without running the
    /// application's code. False: the process is connected, and has not answered before the token was signalled. One that
    /// reports without the pool is not asked, because its own hang can fill the pool.
    /// </summary>
    public async Task<bool> AnswersOrIsAwayAsync(MemberId member, CancellationToken cancellation)
    {
        if (sessions.FindConnection(member) is not { ReportsWithoutPool: false } connection)
        {
            return true;
        }

        Task asked = PutAsync(connection, new Inspect(), cancellation);
        await asked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !asked.IsCanceled;
    }

    /// <summary>An answer came; one that nobody waits for is dropped.</summary>
    public void Take(MemberConnection from, Inspected inspected)
    {
        if (!_open.TryGetValue(inspected.Inspection, out (MemberConnection Asked, TaskCompletionSource<string> Answer) open) || open.Asked != from)
        {
            return;
        }

        if (inspected.Problem.Length == 0)
        {
            open.Answer.TrySetResult(inspected.Answer);
        }
        else
        {
            open.Answer.TrySetException(new InspectionException(inspected.Problem));
        }
    }

    private async Task<string> PutAsync(MemberConnection? connection, Inspect asked, CancellationToken cancellation)
    {
        if (connection is null)
        {
            throw new InspectionException($"member {asked.Member} is not connected to its daemon at the moment");
        }

        if (connection.WaitingCount >= MostWaiting)
        {
            throw new InspectionException($"member {asked.Member} does not read its daemon's messages");
        }

        ulong number = asked.Inspection = Interlocked.Increment(ref _last);
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[number] = (connection, answer);
        try
        {
            connection.Post(new ServerMessage { Inspect = asked });
            return await answer.Task.WaitAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            _open.TryRemove(number, out _);
        }
    }
}
