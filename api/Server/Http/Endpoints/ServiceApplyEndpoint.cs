using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Supervision;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Defines several services: each is judged together with those before it, and one entry writes all.</summary>
internal static class ServiceApplyEndpoint
{
    private const string Example =
        """{"who":"your name","services":{"web":{"resources":[{"agent":"IPaddr2","parameters":{"ip":"192.0.2.10"}}]}}}""";

    /// <summary>Leaves room for what the node adds to a command.</summary>
    private const int MaxBytes = NodeRuntime.MaxCommandBytes - 1024;

    public static void MapServiceApply(this IEndpointRouteBuilder routes) => routes.MapPost("/v1/services", ApplyAsync)
        .WithName("applyServices").WithTags("services")
        .WithSummary("Define or change several services, all or none")
        .WithDescription("Each is validated like a single one, and also against the others of the request. The body may have "
            + "nearly 1 MiB.")
        .Accepts<ServiceApplyRequest>("application/json")
        .Submits(ProblemKinds.InvalidService, ProblemKinds.Conflict);

    private static async Task<Ok<ServiceChangeList>> ApplyAsync(
        HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        ServiceApplyRequest body =
            await RequestBody.ReadAsync(request, ApiJson.Default.ServiceApplyRequest, Example, MaxBytes).ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        KeyValuePair<string, ServiceSpec>[] given = WellFormed(body.Services);
        string what = $"Defining the services {LargeCluster.Few([.. given.Select(each => each.Key)])}";
        writer.Deed = $"{what}, requested by {who}";
        await writer.CatchUpAsync(what, cancellation).ConfigureAwait(false);
        (ICluster real, ICluster tried) = (writer.After, writer.After);
        ServiceList list = await real.ReadServicesAsync(cancellation).ConfigureAwait(false);
        List<ServiceDraft> drafts = [];
        foreach ((string name, ServiceSpec spec) in given)
        {
            drafts.Add(await ServiceDraft
                .MakeAsync(name, spec, who, body.Force == true, list, real, cancellation).ConfigureAwait(false));
            if (drafts[^1].Command is { } command)
            {
                (CommandOutcome outcome, tried) = await tried.TryAsync(command.Clone(), cancellation).ConfigureAwait(false);

                // Rounds are made from the index, and must not run ahead of the real log.
                list = outcome.Accepted
                    ? await tried.ReadServicesAsync(cancellation).ConfigureAwait(false) with { Index = list.Index }
                    : throw Problems.Refused($"Defining service {name}", outcome);
            }
        }

        Command[] commands = [.. drafts.Select(draft => draft.Command).OfType<Command>()];
        await SubmitAsync(what, commands, list.FeatureLevel >= FeatureLevels.Rules, writer, cancellation).ConfigureAwait(false);
        ServiceList after = await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false);
        return TypedResults.Ok(new ServiceChangeList(
        [
            .. given.Zip(drafts, (each, draft) =>
                draft.Answer(after.Services.Concat(list.Services).First(service => service.Name == each.Key), writer.IsDry)),
        ]));
    }

    private static KeyValuePair<string, ServiceSpec>[] WellFormed(IReadOnlyDictionary<string, ServiceSpec>? services)
    {
        if (services is not { Count: <= ServiceNames.MaxServices } || services.Values.Any(spec => spec is null))
        {
            throw Problems.InvalidBody($"'services' must hold at most {ServiceNames.MaxServices} definitions, e.g. {Example}.");
        }

        foreach ((string name, ServiceSpec spec) in services)
        {
            ServiceCheck.WellFormed(name, spec);
        }

        return [.. services.OrderBy(each => each.Key, StringComparer.Ordinal)];
    }

    private static async Task SubmitAsync(
        string what, Command[] commands, bool canCombine, ClusterWriter writer, CancellationToken cancellation)
    {
        List<string> done = [];
        foreach (Command command in canCombine && commands.Length > 1 ? [Combined(commands)] : commands)
        {
            try
            {
                await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);
                done.Add(command.ServiceWrite.Name);
            }
            catch (ProblemException problem) when (done.Count > 0 && !writer.IsDry)
            {
                throw new ProblemException(
                    ProblemKinds.Conflict,
                    $"Only {LargeCluster.Names(done)} could be written, because below feature level {FeatureLevels.Rules} each "
                    + $"service is written by itself. Repeat the request. The next one met this: {problem.Message}");
            }
        }
    }

    private static Command Combined(Command[] commands)
    {
        Command all = commands[0].Clone();
        all.ServiceWrite.Together.AddRange(commands[1..].Select(each => each.ServiceWrite));
        all.Notes.AddRange(commands[1..].SelectMany(each => each.Notes));
        all.RequiredLevel = commands.Max(each => each.RequiredLevel);
        return all.CalculateSize() <= MaxBytes ? all : throw Problems.InvalidBody(
            $"The changed services take {all.CalculateSize()} bytes together; the limit is {MaxBytes}. Apply them in parts.");
    }
}
