using System.Text;

namespace Cluster.Linearizability;

/// <summary>Why the history of one key is not linearizable: how far an order gets, and what stands in its way.</summary>
/// <param name="Prefix">
/// The operations that fit, in an order that the specification allows. No order gets past the next answer.
/// </param>
/// <param name="State">The state after them.</param>
/// <param name="Next">The operation that had been answered by then and fits nowhere.</param>
/// <param name="Open">Others that were under way when it was answered: before it, or after it, none of them makes it fit.</param>
public sealed record Misfit<TCall>(
    IReadOnlyList<Operation<TCall>> Prefix, string State, Operation<TCall> Next, IReadOnlyList<Operation<TCall>> Open)
    where TCall : notnull
{
    private const int Shown = 12;

    /// <inheritdoc/>
    public override string ToString()
    {
        StringBuilder text = new();
        string last = Prefix.Count > Shown ? $" (the last {Shown})" : "";
        text.AppendLine($"'{Next.Key}' is not linearizable. {Prefix.Count} operations fit, in this order{last}:");
        List(text, Prefix.Skip(Prefix.Count - Shown));
        text.AppendLine($"  then: {State}");
        text.AppendLine("This one fits nowhere:");
        List(text, [Next]);
        if (Open.Count > 0)
        {
            text.AppendLine("Neither with nor without those that were under way when it was answered:");
            List(text, Open);
        }

        return text.ToString();
    }

    private static void List(StringBuilder text, IEnumerable<Operation<TCall>> operations)
    {
        foreach (Operation<TCall> operation in operations)
        {
            text.AppendLine($"  {operation}");
        }
    }
}
