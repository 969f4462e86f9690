namespace Cluster.Tests.Support.Fuzzing;

/// <summary>The result of a search.</summary>
/// <param name="Executions">Inputs tried.</param>
/// <param name="SeedEdges">Edges of the control flow that the seeds reach.</param>
/// <param name="Edges">Edges that any input has reached.</param>
/// <param name="Kept">Mutated inputs that were kept because they took a new path.</param>
/// <param name="Failure">The broken rule and the command that repeats it; null if there is none.</param>
public sealed record FuzzReport(long Executions, int SeedEdges, int Edges, int Kept, string? Failure)
{
    public override string ToString() =>
        $"{Executions} executions, {Edges} edges ({SeedEdges} from the seeds), {Kept} inputs kept";
}
