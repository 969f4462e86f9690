namespace Cluster.Tests.Support.Matrix;

/// <summary>What the oracle makes of an observation.</summary>
/// <param name="Breaches">What is wrong, the gravest first.</param>
/// <param name="Excuses">The rules that were needed to excuse something.</param>
public sealed record Judgement(IReadOnlyList<(Breach Kind, string Text)> Breaches, IReadOnlyList<Excuse> Excuses)
{
    /// <summary>Nothing is wrong that no rule excuses.</summary>
    public bool Passes => Breaches.Count == 0;

    /// <summary>Something is wrong that waiting can't repair.</summary>
    public bool IsFinal =>
        Breaches.Any(breach => breach.Kind is Breach.WrongPowerOff or Breach.FalseAnswer or Breach.ServiceTwice);

    /// <inheritdoc/>
    public override string ToString() =>
        !Passes ? string.Join("; ", Breaches.Select(breach => $"{Cell.Word(breach.Kind)}: {breach.Text}"))
        : Excuses.Count > 0 ? $"excused: {string.Join(", ", Excuses.Select(excuse => Cell.Word(excuse)))}"
        : "passed";
}
