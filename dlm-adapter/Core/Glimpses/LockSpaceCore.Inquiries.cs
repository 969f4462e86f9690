using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <content>Inquiries. The shell empties the two queues after each input, once it has carried out the other effects.</content>
public sealed partial class LockSpaceCore
{
    private readonly InquiryResponder _responder;
    private readonly Inquirer _inquirer;

    /// <summary>The inquiries that have ended.</summary>
    public Queue<InquiryResult> InquiryResults => _inquirer.Results;

    /// <summary>Glimpses that want the values of this member's locks.</summary>
    public Queue<WriterQuestion> WriterQuestions => _responder.Questions;

    internal InquiryMutations InquiryMutations
    {
        get => _responder.Mutations;
        set => _responder.Mutations = value;
    }

    /// <summary>Asks the master of a held lock. One result follows, by the first tick at or after the deadline.</summary>
    /// <returns>The number that the result carries.</returns>
    public ulong Inquire(LockId held, InquiryTopic topic, int tokens, MonotonicTime deadline, MonotonicTime now)
    {
        Enter(now);
        return _inquirer.Begin(held, topic, tokens, deadline);
    }

    /// <summary>Answers one of <see cref="WriterQuestions"/>, at any later time.</summary>
    public void AnswerGlimpse(WriterQuestion question, WriterAnswer answer, MonotonicTime now)
    {
        Enter(now);
        _inquirer.Answer(question, answer);
    }
}
