using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Answers inquiries, as a master and as the member of a writer. It keeps nothing of them: the asker repeats.</summary>
internal sealed class InquiryResponder(LockSpaceView view, LockTable table, LocalLocks locks)
{
    public Queue<WriterQuestion> Questions { get; } = new();

    public InquiryMutations Mutations { get; set; }

    /// <summary>Null when the lock is not granted here, or this member may not serve.</summary>
    public MasterReport? Survey(MemberId from, LockMessageBody.Survey survey)
    {
        var id = new LockId(from, survey.Number);
        if (!view.MayServe || table.Withholds(id)
            || !table.TryGetLock(id, out TableLockView held) || held.State == TableLockState.Waiting)
        {
            return null;
        }

        return survey.Topic switch
        {
            InquiryTopic.Writers => ReportWriters(id),
            InquiryTopic.Blocking => new MasterReport { Blocked = table.ModeBlockedBy(id) },
            _ => new MasterReport { FirstToken = Reserve(held.Granted, survey.Tokens) },
        };
    }

    /// <summary>
    /// Passes the question to the shell. False unless the user has exactly the grant that the master named: the question travels
    /// on another link than that grant, and the value under an earlier one may be older than the master's.
    /// </summary>
    public bool TryAskUser(MemberId from, LockMessageBody.AskWriter ask)
    {
        if (Find(ask.Number) is not { Undelivered: false } held || held.Token != ask.Token)
        {
            return false;
        }

        Questions.Enqueue(new WriterQuestion(from, ask.Inquiry, new LockId(view.Self, ask.Number)));
        return true;
    }

    /// <summary>A lock that a user of this member holds.</summary>
    public LocalLock? Find(ulong number) =>
        locks.TryGetValue(number, out LocalLock? found) && found.IsHeld && found.State != LocalLockState.Releasing ? found : null;

    private MasterReport ReportWriters(LockId id)
    {
        Span<byte> contents = stackalloc byte[view.Options.ValueBlockSize];
        table.TryReadValue(id, contents, out _, out bool isValid);
        List<Writer> writers = table.WritersBeside(id, MasterReport.MaxWriters + 1);
        if (Mutants.IsOn(Mutations, InquiryMutations.SkipWriters))
        {
            writers.Clear();
        }

        return new MasterReport
        {
            Writers = [.. writers.Take(MasterReport.MaxWriters)],
            HasMoreWriters = writers.Count > MasterReport.MaxWriters,
            Value = ValueContents.Copy(contents),
            IsValueValid = isValid,
        };
    }

    // While the lock is exclusive no other that overlaps it is, so its tokens lie between those of all earlier and all later such
    // grants (S6). Half of the counter is left to ordinary grants: a generation that runs out of tokens ends the lock space.
    private FencingToken Reserve(LockMode held, uint tokens)
    {
        ulong last = table.TokenCounter;
        if (!LockCompatibility.IsExclusive(held) || tokens == 0 || last > FencingToken.MaxCounter / 2)
        {
            return FencingToken.None;
        }

        if (Mutants.IsOn(Mutations, InquiryMutations.ReserveUncounted))
        {
            tokens = 0;
        }

        table.RaiseTokenCounter(last + tokens);
        return FencingToken.Compose(table.Generation, last + 1);
    }
}
