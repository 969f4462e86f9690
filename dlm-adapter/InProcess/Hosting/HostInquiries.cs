using Cluster.Locks.Mastering;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>Awaits the core's inquiries: glimpses, tokens for cached locks, and whether a lock still blocks a request.</summary>
internal sealed class HostInquiries(LockSpaceHost host)
{
    private readonly Dictionary<ulong, TaskCompletionSource<InquiryResult>> _inquiries = [];

    /// <summary>Asks the master of a held lock. Never fails; ends with the timeout or the space at the latest.</summary>
    public async Task<InquiryResult> InquireAsync(HostedLock held, InquiryTopic topic, TimeSpan timeout, int tokens = 0)
    {
        TaskCompletionSource<InquiryResult> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (host.Gate)
        {
            // An unrecorded grant gets its number at the start of the step.
            host.Step(
                (host.Core, host.Users, Open: _inquiries, held, topic, tokens, timeout, result),
                static (s, now) =>
                    s.Open.Add(s.Core.Inquire(s.Users.IdOf(s.held), s.topic, s.tokens, now + s.timeout, now), s.result));
        }

        await result.Task.Within(Lanes.Callers, null, host.Loss.Token).EndOn(Lanes.Callers);
        return result.Task.IsCompleted ? result.Task.Result : new InquiryResult(0, InquiryEnd.LockGone);
    }

    /// <summary>The first of so many tokens for the users of an exclusive lock; none if they were not reserved in time.</summary>
    public async Task<FencingToken> ReserveTokensAsync(HostedLock held, int tokens, TimeSpan timeout) => tokens == 0
        ? FencingToken.None
        : (await InquireAsync(held, InquiryTopic.Tokens, timeout, tokens).On(Lanes.Callers)).Report?.FirstToken ?? default;

    /// <summary>The node of a member; empty for one that has left.</summary>
    public string NodeOf(Membership.MemberId member)
    {
        lock (host.Gate)
        {
            return host.Core.FindOwner(member)?.NodeName ?? "";
        }
    }

    /// <inheritdoc cref="LockSpaceCore.DescribeLacking"/>
    public string DescribeLacking(Abilities ability)
    {
        lock (host.Gate)
        {
            return host.Core.DescribeLacking(ability);
        }
    }

    // After the other effects: a user must have heard of a grant before it is asked for its value under that grant.
    public void Deliver()
    {
        while (host.Core.InquiryResults.TryDequeue(out InquiryResult result))
        {
            _inquiries.Remove(result.Inquiry, out TaskCompletionSource<InquiryResult>? asker);
            asker!.SetResult(result);
        }

        while (host.Core.WriterQuestions.TryDequeue(out WriterQuestion question))
        {
            AskUser(question);
        }
    }

    private void AskUser(WriterQuestion question)
    {
        if (host.Users.Find(question.Lock) is { } held and not HostedOrphan)
        {
            held.OnGlimpse(Reply);
        }
        else
        {
            Reply(host.Users.Find(question.Lock) is not null ? new WriterAnswer(WriterOutcome.Failed) : default);
        }

        void Reply(WriterAnswer answer)
        {
            lock (host.Gate)
            {
                host.Step((host.Core, question, answer), static (s, now) => s.Core.AnswerGlimpse(s.question, s.answer, now));
            }
        }
    }
}
