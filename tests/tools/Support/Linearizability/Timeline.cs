namespace Cluster.Linearizability;

/// <summary>
/// One key's history as the search walks it: the answers in the order in which they came, each with the operations that were
/// under way at that moment. Each operation has a place from its call to its answer, which another one has after it, so that a
/// set of operations under way is a few bits however long the history is.
/// </summary>
internal sealed class Timeline<TCall>
    where TCall : notnull
{
    /// <summary>How many operations may be under way at once, those included that were never answered.</summary>
    public const int MaxOpen = 128;

    public Timeline(IEnumerable<Operation<TCall>> history)
    {
        Operation<TCall>[] byCall = [.. history.OrderBy(o => o.Called)];
        Operation<TCall>[] byAnswer = [.. byCall.Where(o => o.Answered is not null).OrderBy(o => o.Answered)];
        List<Open> open = [];
        UInt128 free = UInt128.MaxValue;
        int called = 0;
        foreach (Operation<TCall> answered in byAnswer)
        {
            if (answered.Answered < answered.Called)
            {
                throw new ArgumentException($"an operation was answered before it was called: {answered}", nameof(history));
            }

            for (; called < byCall.Length && byCall[called].Called <= answered.Answered; called++)
            {
                int place = (int)UInt128.TrailingZeroCount(free);
                free &= ~(UInt128.One << place);
                open.Add(new Open(byCall[called], UInt128.One << place));
            }

            MostOpen = Math.Max(MostOpen, open.Count);
            if (MostOpen > MaxOpen)
            {
                return;
            }

            int own = open.FindIndex(o => ReferenceEquals(o.Operation, answered));
            Open next = open[own];
            open.RemoveAt(own);
            Answers.Add(new Answer(next, [.. open.OrderBy(o => o.Operation.Answered ?? TimeSpan.MaxValue)]));
            free |= next.Place;
        }
    }

    /// <summary>The answers, in order.</summary>
    public List<Answer> Answers { get; } = [];

    /// <summary>The greatest number of operations under way at once; beyond <see cref="MaxOpen"/> the rest is missing.</summary>
    public int MostOpen { get; }

    /// <summary>An operation under way, and its bit in a set of those.</summary>
    public readonly record struct Open(Operation<TCall> Operation, UInt128 Place);

    /// <summary>An answer, and what else was under way when it came, by the time of its answer.</summary>
    public readonly record struct Answer(Open Own, Open[] Others);
}
