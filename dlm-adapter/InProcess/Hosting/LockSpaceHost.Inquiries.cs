using Cluster.Consensus;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <content>Inquiries: glimpses, tokens for cached locks, and whether a lock still blocks a request.</content>
internal sealed partial class LockSpaceHost
{
    private readonly Dictionary<ulong, TaskCompletionSource<InquiryResult>> _inquiries = [];

    /// <summary>The lease's clock.</summary>
    public MonotonicTime Now => _options.Clock();

    /// <summary>How long the node's lease still runs; zero if it does not, or the space has ended.</summary>
    public TimeSpan LeaseLeft =>
        _lease.Deadline - Now is { Ticks: > 0 } left && _lease.IsHeld && !Loss.IsLost ? left : TimeSpan.Zero;

    /// <summary>For operators; null where notices have no deadline. Called under the gate.</summary>
    public Func<NoticeDeadlineReport>? ReportNotices { get; set; }

    /// <summary>Asks the master of a held lock. Never fails; ends with the timeout or the space at the latest.</summary>
    public async Task<InquiryResult> InquireAsync(HostedLock held, InquiryTopic topic, TimeSpan timeout, int tokens = 0)
    {
        TaskCompletionSource<InquiryResult> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            // An unrecorded grant gets its number at the start of the step.
            Follow(
                (Host: this, held, topic, tokens, timeout, result),
                static (s, now) =>
                    s.Host._inquiries.Add(s.Host._core.Inquire(s.held.Id, s.topic, s.tokens, now + s.timeout, now), s.result));
        }

        await ((Task)result.Task).WaitAsync(Loss.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result.Task.IsCompleted ? result.Task.Result : new InquiryResult(0, InquiryEnd.LockGone);
    }

    /// <summary>The first of so many tokens for the users of an exclusive lock; none if they were not reserved in time.</summary>
    public async Task<FencingToken> ReserveTokensAsync(HostedLock held, int tokens, TimeSpan timeout) => tokens == 0
        ? FencingToken.None
        : (await InquireAsync(held, InquiryTopic.Tokens, timeout, tokens).ConfigureAwait(false)).Report?.FirstToken ?? default;

    /// <summary>The node of a member; empty for one that has left.</summary>
    public string NodeOf(Membership.MemberId member)
    {
        lock (_gate)
        {
            return _core.Members.FirstOrDefault(each => each.Id == member)?.NodeName ?? "";
        }
    }

    // After the other effects: a user must have heard of a grant before it is asked for its value under that grant.
    private void CarryOutInquiries()
    {
        if (_carryingOut)
        {
            return;
        }

        while (_core.InquiryResults.TryDequeue(out InquiryResult result))
        {
            _inquiries.Remove(result.Inquiry, out TaskCompletionSource<InquiryResult>? asker);
            asker!.SetResult(result);
        }

        while (_core.WriterQuestions.TryDequeue(out WriterQuestion question))
        {
            AskUser(question);
        }
    }

    private void AskUser(WriterQuestion question)
    {
        if (_locks.GetValueOrDefault(question.Lock) is { } held and not HostedOrphan)
        {
            held.OnGlimpse(Reply);
        }
        else
        {
            Reply(_locks.ContainsKey(question.Lock) ? new WriterAnswer(WriterOutcome.Failed) : default);
        }

        void Reply(WriterAnswer answer)
        {
            lock (_gate)
            {
                Follow((Host: this, question, answer), static (s, now) => s.Host._core.AnswerGlimpse(s.question, s.answer, now));
            }
        }
    }
}
