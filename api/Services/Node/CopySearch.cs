using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>Probes the resources of a service that is not stored yet, beside the supervisor's own actions.</summary>
internal static class CopySearch
{
    private const long ProbeTimeoutMs = 5000;

    /// <summary>Answers <see cref="ServicePlan.Question"/> with a <see cref="ServiceReview"/>, as JSON.</summary>
    public static string Answer(string question, ResourcePrograms programs)
    {
        string[] words = question.Split(' ', 4);
        ResourceSpec[] resources = [.. JsonSerializer.Deserialize(words[3], ApiJson.Default.ServiceSpec)?.Resources ?? []];
        IEnumerable<ResourceOrder> orders = resources.Select((each, at) =>
            new ResourceOrder(words[1], each with { CheckTimeoutMs = ProbeTimeoutMs }, ResourceAction.Probe, 0)
            {
                Earlier = resources[..at],
                IsStandby = true,
                IsForeign = !bool.Parse(words[2]),
            });
        bool?[] runs = Task.WhenAll(orders.Select(order => RunsAsync(order, programs))).GetAwaiter().GetResult();
        var review = new ServiceReview([], [], []) { Running = Those(true), Undecided = Those(null) };
        return JsonSerializer.Serialize(review, ApiJson.Default.ServiceReview);

        string[] Those(bool? state) => [.. resources.Where((_, at) => runs[at] == state).Select(each => each.Name!)];
    }

    private static async Task<bool?> RunsAsync(ResourceOrder order, ResourcePrograms programs)
    {
        if (BestEffort.Read(() => Directory.CreateTempSubdirectory("cluster-probe-")) is not { } folder)
        {
            return null;
        }

        var runner = new ResourceRunner(programs, folder.FullName, TextWriter.Null);
        ResourceResult result = await runner.RunAsync(order).ConfigureAwait(false);
        BestEffort.Change(() => folder.Delete(recursive: true));
        return result switch
        {
            { Outcome: ResourceOutcome.Success } or { Leftover: not null } => true,
            { Outcome: ResourceOutcome.NotRunning or ResourceOutcome.Unusable } => false,
            { Outcome: ResourceOutcome.Failed } when order.IsForeign => false,
            _ => null,
        };
    }
}
