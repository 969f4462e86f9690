namespace Cluster.Linearizability.Tests;

/// <summary>A register that everybody may use: the smallest specification there is.</summary>
internal sealed class PlainRegister : ISpecification<PlainRegister.State, PlainRegister.Call>
{
    public State Initial { get; } = new(0);

    public State? Step(State state, Call call) =>
        call.IsWrite ? new State(call.Value!.Value) : call.Value is null || call.Value == state.Value ? state : null;

    public sealed record State(int Value);

    /// <summary>A write of a value, or a read with what it gave (null: no answer came).</summary>
    public sealed record Call(bool IsWrite, int? Value);
}
