using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>One inquiry of this member, until it ends.</summary>
internal sealed class OpenInquiry(LockMessageBody.Survey survey, MonotonicTime deadline)
{
    public LockMessageBody.Survey Survey { get; } = survey;

    public MonotonicTime Deadline { get; } = deadline;

    /// <summary>When the master may be asked next.</summary>
    public MonotonicTime SurveyAt { get; set; } = MonotonicTime.DistantPast;

    /// <summary>The member whose report is awaited; none between two surveys.</summary>
    public MemberId AskedMaster { get; set; }

    /// <summary>The newest report.</summary>
    public MasterReport? Report { get; private set; }

    public int Reports { get; private set; }

    /// <summary>The writers of the first report, less those whose values have reached the master since.</summary>
    public List<Writer> Writers { get; } = [];

    /// <summary>The writers whose answers are awaited.</summary>
    public HashSet<LockId> Asked { get; } = [];

    public bool IsComplete => Report is not null && !Writers.Exists(writer => writer.Answer.Outcome == WriterOutcome.Open);

    /// <summary>
    /// Writers that came after the first report are not asked, so a glimpse ends however fast the lock changes hands. Its result
    /// is still one that was the present value during the glimpse: a grant that has ended has left its value with the master. The
    /// exception is a conversion from PW to EX, which writes nothing, so that writer is asked under its new grant.
    /// </summary>
    public void Take(MasterReport report)
    {
        if (Reports++ == 0)
        {
            Writers.AddRange(report.Writers);
        }

        for (int at = Writers.Count - 1; at >= 0; at--)
        {
            Writer known = Writers[at];
            Writer listed = report.Writers.FirstOrDefault(each => each.Id == known.Id);
            if (known.Answer.Outcome != WriterOutcome.Open || listed.Token == known.Token)
            {
                continue;
            }

            if (known.Mode == LockMode.PW && listed.Mode == LockMode.EX)
            {
                Writers[at] = listed;
            }
            else
            {
                Writers.RemoveAt(at);
            }
        }

        Report = report with { HasMoreWriters = report.HasMoreWriters || Report is { HasMoreWriters: true } };
    }

    /// <summary>Records the answer of each matching writer that has none yet.</summary>
    public void Settle(Predicate<LockId> matches, WriterAnswer answer)
    {
        for (int at = 0; at < Writers.Count; at++)
        {
            if (Writers[at].Answer.Outcome == WriterOutcome.Open && matches(Writers[at].Id))
            {
                Writers[at] = Writers[at] with { Answer = answer };
            }
        }
    }
}
