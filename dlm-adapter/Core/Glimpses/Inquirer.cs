using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Runs this member's inquiries. Each is made under a held lock, which keeps the resource in existence and names its master. The
/// master is asked again until the inquiry ends, so moves and recoveries need no special case.
/// </summary>
internal sealed class Inquirer(LockSpaceView view, ReliableChannel channel, InquiryResponder responder)
{
    // A writer that has just released its lock is the common case; after so many reports something slower is awaited.
    private const int PromptReports = 3;

    private static readonly TimeSpan SurveyPause = TimeSpan.FromMilliseconds(20);

    private readonly SortedDictionary<ulong, OpenInquiry> _open = [];
    private readonly Queue<LockMessageBody> _toSelf = new();
    private readonly HashSet<MemberId> _departed = [];
    private ulong _lastNumber;

    public Queue<InquiryResult> Results { get; } = new();

    public ulong Begin(LockId held, InquiryTopic topic, int tokens, MonotonicTime deadline)
    {
        Invariant.Check(tokens is >= 0 and <= MasterReport.MaxTokens, "an inquiry reserves a bounded number of tokens");
        ulong number = ++_lastNumber;
        var inquiry = new OpenInquiry(new LockMessageBody.Survey(number, held.Number, topic, (uint)tokens), deadline);
        _open.Add(number, inquiry);
        Advance(inquiry);
        DeliverToSelf();
        return number;
    }

    public void Answer(WriterQuestion question, WriterAnswer answer)
    {
        Send(question.Asker, new LockMessageBody.WriterAnswered(question.Inquiry, question.Lock.Number, answer));
        DeliverToSelf();
    }

    public void Receive(MemberId from, LockMessageBody body)
    {
        Dispatch(from, body);
        DeliverToSelf();
    }

    /// <summary>Writers on these members have failed: no glimpse waits for them until they are fenced.</summary>
    public void NoteDeparted(IReadOnlyList<MemberId> departed)
    {
        _departed.RemoveWhere(member => !view.IsMember(member));
        _departed.UnionWith(departed);
    }

    public void Tick()
    {
        if (_open.Count == 0)
        {
            return;
        }

        foreach (OpenInquiry inquiry in _open.Values.ToArray())
        {
            Advance(inquiry);
        }

        DeliverToSelf();
    }

    private void Dispatch(MemberId from, LockMessageBody body)
    {
        switch (body)
        {
            case LockMessageBody.Survey survey:
                Send(from, new LockMessageBody.Surveyed(survey.Inquiry, responder.Survey(from, survey)));
                break;
            case LockMessageBody.AskWriter ask when !responder.TryAskUser(from, ask):
                Send(from, new LockMessageBody.WriterAnswered(ask.Inquiry, ask.Number, default));
                break;
            case LockMessageBody.Surveyed surveyed when _open.TryGetValue(surveyed.Inquiry, out OpenInquiry? inquiry):
                OnSurveyed(inquiry, from, surveyed.Report);
                break;
            case LockMessageBody.WriterAnswered answered when _open.TryGetValue(answered.Inquiry, out OpenInquiry? inquiry):
                OnAnswered(inquiry, new LockId(from, answered.Number), answered.Answer);
                break;
            default:
                break; // passed to the shell, or too late
        }
    }

    private void OnSurveyed(OpenInquiry inquiry, MemberId from, MasterReport? report)
    {
        if (inquiry.AskedMaster != from)
        {
            return;
        }

        inquiry.AskedMaster = MemberId.None;
        if (report is not null)
        {
            inquiry.Take(report);
            AskWriters(inquiry);
        }

        Advance(inquiry);
    }

    private void AskWriters(OpenInquiry inquiry)
    {
        if (!view.IsServing)
        {
            return; // The members' abilities are not known during a recovery.
        }

        inquiry.Settle(
            id => view.IsMember(id.Owner) && !view.Abilities.Has(id.Owner, Abilities.Glimpses),
            new WriterAnswer(WriterOutcome.TooOld));
        foreach (Writer writer in inquiry.Writers)
        {
            if (writer.Answer.Outcome == WriterOutcome.Open && view.IsMember(writer.Id.Owner) && inquiry.Asked.Add(writer.Id))
            {
                Send(writer.Id.Owner, new LockMessageBody.AskWriter(inquiry.Survey.Inquiry, writer.Id.Number, writer.Token));
            }
        }
    }

    private void OnAnswered(OpenInquiry inquiry, LockId writer, WriterAnswer answer)
    {
        if (!inquiry.Asked.Remove(writer))
        {
            return;
        }

        inquiry.Settle(id => id == writer, answer);
        if (answer.Outcome == WriterOutcome.Open && inquiry.Reports < PromptReports)
        {
            inquiry.SurveyAt = view.Now;
        }

        if (Mutants.IsOn(responder.Mutations, InquiryMutations.KeepFirstReport))
        {
            inquiry.Settle(id => id == writer, new WriterAnswer(WriterOutcome.Answered));
        }

        Advance(inquiry);
    }

    private void Advance(OpenInquiry inquiry)
    {
        inquiry.Settle(id => _departed.Contains(id.Owner) || view.IsUnfenced(id.Owner), new WriterAnswer(WriterOutcome.Failed));
        if (inquiry.IsComplete || view.Now >= inquiry.Deadline)
        {
            inquiry.Settle(_ => true, new WriterAnswer(WriterOutcome.Silent));
            End(inquiry, inquiry.Report is null ? InquiryEnd.TimedOut : InquiryEnd.Reported);
            return;
        }

        view.Arm(MonotonicTime.Min(inquiry.Deadline, view.Now + SurveyPause));
        if (view.IsServing && view.Now >= inquiry.SurveyAt && !view.IsMember(inquiry.AskedMaster))
        {
            Survey(inquiry);
        }
    }

    private void Survey(OpenInquiry inquiry)
    {
        if (responder.Find(inquiry.Survey.Number)?.Route.Master is not { } master)
        {
            End(inquiry, InquiryEnd.LockGone);
        }
        else if (view.IsMember(master) && !view.Abilities.Has(master, Abilities.Glimpses))
        {
            End(inquiry, InquiryEnd.MasterTooOld);
        }
        else if (view.IsMember(master))
        {
            inquiry.AskedMaster = master;
            inquiry.SurveyAt = view.Now + SurveyPause;
            Send(master, inquiry.Survey);
        }
    }

    private void End(OpenInquiry inquiry, InquiryEnd end)
    {
        _open.Remove(inquiry.Survey.Inquiry);
        MasterReport? report = end == InquiryEnd.Reported ? inquiry.Report! with { Writers = inquiry.Writers } : null;
        Results.Enqueue(new InquiryResult(inquiry.Survey.Inquiry, end, report));
    }

    private void Send(MemberId to, LockMessageBody body)
    {
        if (to == view.Self)
        {
            _toSelf.Enqueue(body);
        }
        else
        {
            channel.Send(to, body);
        }
    }

    private void DeliverToSelf()
    {
        while (_toSelf.TryDequeue(out LockMessageBody? body))
        {
            Dispatch(view.Self, body);
        }
    }
}
