using System.Xml;
using Cluster.Fencing.Exec.Catalog;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>Asks an agent to describe itself.</summary>
internal static class AgentDescriber
{
    /// <summary>The description, or why there is none.</summary>
    public static async Task<(AgentMetadata? Metadata, FenceResult? Failure)> AskAsync(
        string executable, TimeSpan deadline, CancellationToken cancellation)
    {
        var agent = Path.GetFileName(executable);
        if (AgentCatalog.Find(executable) is { IsOtherProgram: true, Refusal: { } why })
        {
            return (null, FenceResult.Failed(FenceFailure.Configuration, ExecRefusals.ProvesNothing(agent, why)));
        }

        var input = AgentInput.ForMetadata();
        var answer = await AgentProcess.RunAsync(new AgentCommand(executable, input.Text), deadline, cancellation).ConfigureAwait(false);
        if (answer.ExitCode != 0)
        {
            return (null, FenceResult.Failed(
                answer.TimedOut ? FenceFailure.TimedOut : FenceFailure.Configuration,
                $"When asked for its metadata, {agent} {AnswerReader.Words(answer, input.Cleaner)}. Check 'agent' and its installation."));
        }

        if (answer.OutputCut)
        {
            return (null, NoDescription(agent, $"It printed more than {AgentOutput.HeadLength / 1024} KB."));
        }

        try
        {
            return (AgentMetadata.Parse(answer.Output), null);
        }
        catch (XmlException error)
        {
            return (null, NoDescription(agent, error.Message));
        }
    }

    private static FenceResult NoDescription(string agent, string why) => FenceResult.Failed(
        FenceFailure.Configuration, $"{agent} did not return valid fence agent metadata: {why} Check 'agent'.");
}
