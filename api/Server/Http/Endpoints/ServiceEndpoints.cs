using System.ComponentModel;
using System.Runtime.CompilerServices;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Supervision;
using Cluster.Api.Supervision;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Services that fail over: their definitions, operators' orders, and supervisors' reports.</summary>
internal static class ServiceEndpoints
{
    private const string NameText = "The service's name.";
    private const string Example =
        """{"who":"your name","service":{"resources":[{"agent":"IPaddr2","parameters":{"ip":"192.0.2.10"}}]}}""";
    private const string OrderExample = """{"who":"your name"}""";
    private const string ReportExample =
        """{"incarnation":12,"basedOn":0,"serviceVersion":40,"holds":false,"condition":{"phase":"stopped","revision":40}}""";

    private const int JoinTries = 40;

    private static readonly TimeSpan s_joinPause = TimeSpan.FromMilliseconds(100);

    /// <summary>A list is one object for as long as it is current. Its index alone could recur after a restore.</summary>
    private static readonly ConditionalWeakTable<ServiceList, string> s_tags = [];

    private static readonly RequestHeaderMetadata s_ifMatch = new("If-Match", "The expected current version, in quotes.");

    public static void MapServices(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/services", ListAsync)
            .Produces(StatusCodes.Status304NotModified)
            .WithMetadata(new RequestHeaderMetadata("If-None-Match", "The ETag of the previous response."))
            .WithName("listServices").WithTags("services")
            .WithSummary("All services")
            .WithDescription("Each with its definition, its state and the nodes' reports, and the nodes that could run them.");
        routes.MapGet("/v1/services/{name}", GetAsync)
            .WithName("getService").WithTags("services")
            .WithSummary("One service")
            .WithDescription("Secrets are shown as their references. The ETag is the version of the definition.")
            .AnswersProblems(ProblemKinds.UnknownService);
        routes.MapPut("/v1/services/{name}", PutAsync)
            .WithName("putService").WithTags("services")
            .WithSummary("Define or change a service")
            .WithDescription("The supervisor of each node that may run it validates it against the agents' metadata. A new "
                + "service starts at once, as root. Resources can be added or removed at any time, but changed only while it is "
                + "stopped, or with 'force'. The answer lists what the nodes will stop, start or move.")
            .Accepts<ServiceRequest>("application/json")
            .WithMetadata(s_ifMatch, new RequestHeaderMetadata("If-None-Match", "* requires that the service does not exist."))
            .Submits(ProblemKinds.InvalidService, ProblemKinds.Conflict, ProblemKinds.ChangedMeanwhile);
        routes.MapDelete("/v1/services/{name}", RemoveAsync)
            .WithName("removeService").WithTags("services")
            .WithSummary("Remove a service")
            .WithDescription("It must be stopped.")
            .WithMetadata(s_ifMatch)
            .Submits(ProblemKinds.UnknownService, ProblemKinds.Conflict, ProblemKinds.ChangedMeanwhile);
        routes.MapPost("/v1/services/{name}/start", StartAsync)
            .WithName("startService")
            .WithSummary("Start a service")
            .WithDescription("It also forgets the service's failures, so that every node may run it again.")
            .IsOrder();
        routes.MapPost("/v1/services/{name}/stop", StopAsync)
            .WithName("stopService")
            .WithSummary("Stop a service")
            .WithDescription("It stays stopped until it is started or moved. The answer does not wait for the stop.")
            .IsOrder();
        routes.MapPost("/v1/services/{name}/move", MoveAsync)
            .WithName("moveService")
            .WithSummary("Move a service to another node")
            .WithDescription("It stops and starts there, once: no constraint is left behind. Its failures are forgotten.")
            .IsOrder();
        routes.MapPost("/v1/services/{name}/restart", RestartAsync)
            .WithName("restartService")
            .WithSummary("Restart a service on its node")
            .WithDescription("Its resources stop and start again, while the node keeps its claim. It must be running.")
            .IsOrder();
        routes.MapPost("/v1/services/{name}/unmanage", UnmanageAsync)
            .WithName("unmanageService")
            .WithSummary("Leave a service unmanaged")
            .WithDescription("Once its 'unmanaged' is true, no node checks, starts or stops it. Its node keeps the claim.")
            .IsOrder();
        routes.MapPost("/v1/services/{name}/manage", ManageAsync)
            .WithName("manageService")
            .WithSummary("Hand an unmanaged service back")
            .WithDescription("All nodes probe it. Its node adopts what runs there, and starts the rest.")
            .IsOrder();
        routes.MapPut("/v1/services/{name}/report", ReportAsync)
            .WithName("reportService").WithTags("services")
            .WithSummary("Report on a service, and claim or release it")
            .WithDescription("Only for the supervisor of the answering node. A false release lets the service run twice.")
            .Accepts<ServiceReportRequest>("application/json")
            .Submits(ProblemKinds.Conflict, ProblemKinds.Stale);
    }

    private static RouteHandlerBuilder IsOrder(this RouteHandlerBuilder endpoint) => endpoint
        .WithTags("services")
        .Takes(ApiRole.Operator)
        .Accepts<ServiceOrderRequest>("application/json")
        .WithMetadata(s_ifMatch)
        .Submits(ProblemKinds.UnknownService, ProblemKinds.Conflict, ProblemKinds.ChangedMeanwhile);

    private static async Task<Results<Ok<ServiceList>, StatusCodeHttpResult>> ListAsync(
        HttpContext context, ICluster cluster, CancellationToken cancellation)
    {
        ServiceList list = await cluster.ReadServicesAsync(cancellation).ConfigureAwait(false);
        string tag = s_tags.GetValue(list, static _ => $"\"{Guid.NewGuid():N}\"");
        context.Response.Headers.ETag = tag;
        return context.Request.Headers.IfNoneMatch == tag
            ? TypedResults.StatusCode(StatusCodes.Status304NotModified)
            : TypedResults.Ok(list);
    }

    private static async Task<Ok<ServiceDocument>> GetAsync(
        [Description(NameText)] string name, HttpResponse response, ICluster cluster, CancellationToken cancellation)
    {
        ServiceDocument service = Find(name, await cluster.ReadServicesAsync(cancellation).ConfigureAwait(false));
        Tag(service, response);
        return TypedResults.Ok(service);
    }

    private static async Task<Results<Ok<ServiceChange>, Created<ServiceChange>>> PutAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        ServiceRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.ServiceRequest, Example).ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        ServiceSpec given = body.Service
            ?? throw Problems.InvalidBody($"'service' is missing. Give its definition, e.g. {Example}.");
        ServiceCheck.WellFormed(name, given);
        string what = $"Defining service {name}";
        ServiceList list = await ReadNewestAsync(what, who, writer, cancellation).ConfigureAwait(false);
        RequireVersion(name, list, request);

        // A released program does not know the key, and must not end the rule by leaving it out.
        given = given with { Apart = given.Apart ?? list.Services.FirstOrDefault(each => each.Name == name)?.Definition.Apart };
        ServiceDraft draft = await ServiceDraft
            .MakeAsync(name, given, who, body.Force == true, list, writer.After, cancellation).ConfigureAwait(false);
        ServiceDocument after = draft.Command is { } command
            ? await WriteAsync(what, command, request, writer, cancellation).ConfigureAwait(false)
            : Find(name, list);
        Tag(after, request.HttpContext.Response);
        ServiceChange answer = draft.Answer(after, writer.IsDry);
        return answer.Created ? TypedResults.Created(after.Url, answer) : TypedResults.Ok(answer);
    }

    private static async Task<Ok<ServiceRemoval>> RemoveAsync(
        [Description(NameText)] string name,
        HttpRequest request,
        ClusterWriter writer,
        [Description("Who makes the change; recorded with it. Required.")] string? who,
        CancellationToken cancellation)
    {
        string by = RequestBody.Who(who);
        string what = $"Removing service {Problems.Shown(name)}";
        ServiceList list = await ReadNewestAsync(what, by, writer, cancellation).ConfigureAwait(false);
        Command command = ServiceNotes.Noted(ServiceCommands.Remove(Find(name, list), by), "remove");
        RequireVersion(name, list, request);
        await SubmitAsync(what, command, request, writer, cancellation).ConfigureAwait(false);
        return TypedResults.Ok(new ServiceRemoval(writer.IsDry, name));
    }

    private static Task<Ok<ServiceDocument>> StartAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Starting, name, request, writer, cancellation);

    private static Task<Ok<ServiceDocument>> StopAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Stopping, name, request, writer, cancellation);

    private static Task<Ok<ServiceDocument>> MoveAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Moving, name, request, writer, cancellation);

    private static Task<Ok<ServiceDocument>> RestartAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Restarting, name, request, writer, cancellation);

    private static Task<Ok<ServiceDocument>> UnmanageAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Unmanaging, name, request, writer, cancellation);

    private static Task<Ok<ServiceDocument>> ManageAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation) =>
        OrderAsync(Order.Managing, name, request, writer, cancellation);

    private static async Task<Ok<ServiceList>> ReportAsync(
        [Description(NameText)] string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        ServiceReportRequest body =
            await RequestBody.ReadAsync(request, ApiJson.Default.ServiceReportRequest, ReportExample).ConfigureAwait(false);
        if (body.Condition is null)
        {
            throw Problems.InvalidBody($"'condition' is null. Give the service's state on the node, e.g. {ReportExample}.");
        }

        ServiceList list = await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false);
        uint self = list.Hosts.FirstOrDefault(host => host.Name == list.AnsweredBy)?.Id ?? 0;
        string what = $"The report of service {Problems.Shown(name)} as {Advice.Word(body.Condition.Phase)}";
        Command command = ServiceCommands.Report(name, self, body, list);
        if (list.Services.FirstOrDefault(each => each.Name == name) is { } service)
        {
            command.Notes.AddRange(ServiceNotes.Of(service, list.AnsweredBy, body));
        }

        await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);
        return TypedResults.Ok(await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false));
    }

    private static async Task<Ok<ServiceDocument>> OrderAsync(
        Order order, string name, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        ServiceOrderRequest body =
            await RequestBody.ReadAsync(request, ApiJson.Default.ServiceOrderRequest, OrderExample).ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        if (body.Node is not null && order != Order.Moving)
        {
            throw Problems.InvalidBody("'node' is only for a move. Leave it out, or move the service.");
        }

        string what = $"{order} service {Problems.Shown(name)}";
        ServiceList list = await ReadNewestAsync(what, who, writer, cancellation).ConfigureAwait(false);
        for (int tries = 0; order == Order.Moving && tries < JoinTries && AwaitsSupervisor(name, body.Node, list); tries++)
        {
            await Task.Delay(s_joinPause, cancellation).ConfigureAwait(false);
            list = await ReadNewestAsync(what, who, writer, cancellation).ConfigureAwait(false);
        }

        ServiceDocument service = Find(name, list);
        RequireVersion(name, list, request);
        if (order is Order.Restarting or Order.Unmanaging)
        {
            ServiceCheck.RequireLevel(what, list);
        }

        string? target = order == Order.Moving && service.Definition.Unmanaged != true
            ? TargetOf(service, body.Node, list)
            : null;
        Command command = order switch
        {
            Order.Unmanaging => ServiceCommands.Unmanage(service, who),
            Order.Managing => ServiceCommands.Manage(list, service, who),
            _ when service.Definition.Unmanaged == true => throw new ProblemException(
                ProblemKinds.WrongState,
                $"Service {name} is unmanaged. Nothing was done. Hand it back first with 'clusterctl service manage {name}'."),
            Order.Restarting when service is not { State: ServiceState.Running, Definition.Enabled: true }
                || ServicePlacement.CopyBeside(service, service.Node) is not null => throw new ProblemException(
                ProblemKinds.WrongState,
                $"Service {name} can be restarted only while it runs on one node. Nothing was done. 'clusterctl service list' "
                    + $"shows its state, and 'clusterctl service start {name}' starts it."),
            Order.Restarting when ServiceEdits.ReportOfHolder(service)?.Unmet is { } unmet => throw new ProblemException(
                ProblemKinds.WrongState,
                $"Service {name} would not start again: {service.Node} does not meet the condition {unmet}. Nothing was done."),
            Order.Restarting => ServiceCommands.Restart(list, service, who),
            Order.Stopping => ServiceCommands.Stop(service, who),
            _ => ServiceCommands.Start(list, service, target, who),
        };
        command = ServiceNotes.Noted(command, VerbOf(order), target);
        ServiceDocument after = await WriteAsync(what, command, request, writer, cancellation).ConfigureAwait(false);
        Tag(after, request.HttpContext.Response);
        return TypedResults.Ok(after);
    }

    private static string VerbOf(Order order) => order switch
    {
        Order.Starting => "start",
        Order.Stopping => "stop",
        Order.Moving => "move",
        Order.Restarting => "restart",
        Order.Unmanaging => "unmanage",
        _ => "manage",
    };

    /// <summary>Whether a move can't be made only because a supervisor is about to join or report, as after a drain.</summary>
    private static bool AwaitsSupervisor(string name, string? named, ServiceList list)
    {
        ServiceDocument service = Find(name, list);
        (ServiceHostDocument Host, string? Text)[] targets =
        [
            .. ServicePlacement.Objections(list, ServicePlacement.Afresh(service))
                .Where(each => named is null ? each.Host.Name != service.Node : each.Host.Name == named),
        ];
        return targets.All(each => each.Text is not null) && targets.Any(each => each.Text == ServicePlacement.NotChecked
            || (each.Text == ServiceProjection.NoSupervisor && ServicePlacement.ReportOf(service, each.Host.Name) is not null));
    }

    /// <summary>A node on which the service has failed is taken only if it is named, or no other is left.</summary>
    private static string TargetOf(ServiceDocument service, string? named, ServiceList list)
    {
        ServiceDocument next = ServicePlacement.Afresh(service);
        string? target = named ?? ServicePlacement.Candidates(list, service).Concat(ServicePlacement.Candidates(list, next))
            .FirstOrDefault(node => node != service.Node);
        ServiceHostDocument? host = list.Hosts.FirstOrDefault(each => each.Name == target);
        string? obstacle = target is null ? "no other node can run it"
            : host is null ? $"there is no node {Problems.Shown(target)}"
            : ServicePlacement.Objection(list, next, host) is { } objection ? $"{host.Name} {objection}"
            : ServicePlacement.ReportOf(service, host.Name)?.Condition is { Unusable: not null } unfit
                ? $"{host.Name} {ServicePlacement.Lack(unfit)}"
            : !HasCarrier(host.Name) && ServicePlacement.Candidates(list, next).Exists(HasCarrier)
                ? $"{host.Name} has no carrier for the address"
            : service.Reports.FirstOrDefault(report => report.Node != service.Node
                && report is { Current: true, Condition.Phase: ServicePhase.Blocked }) is { } blocked
                ? $"a copy on {blocked.Node} must be stopped first ({blocked.Condition.Problem})"
            : null;
        return obstacle is null ? target! : throw new ProblemException(
            ProblemKinds.WrongState, $"Service {service.Name} can't be moved: {obstacle}. Nothing was done.");

        bool HasCarrier(string name) => ServicePlacement.ReportOf(service, name)?.Condition.NoCarrier != true;
    }

    private static async Task<ServiceList> ReadNewestAsync(
        string what, string who, ClusterWriter writer, CancellationToken cancellation)
    {
        writer.Deed = $"{what}, requested by {who}";
        await writer.CatchUpAsync(what, cancellation).ConfigureAwait(false);
        return await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false);
    }

    private static async Task<ServiceDocument> WriteAsync(
        string what, Command command, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        await SubmitAsync(what, command, request, writer, cancellation).ConfigureAwait(false);
        return Find(command.ServiceWrite.Name, await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false));
    }

    /// <summary>The command names the version that was checked, so the state refuses it if another write came between.</summary>
    private static async Task SubmitAsync(
        string what, Command command, HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        try
        {
            await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict)
        {
            ServiceList now = await writer.After.ReadServicesAsync(cancellation).ConfigureAwait(false);
            RequireVersion(command.ServiceWrite.Name, now, request);
            throw;
        }
    }

    private static void RequireVersion(string name, ServiceList list, HttpRequest request)
    {
        ServiceDocument? present = list.Services.FirstOrDefault(each => each.Name == name);
        if (EntityVersions.BasedOn(request, null) is { } expected && expected != (present?.Version ?? 0))
        {
            throw Problems.ChangedMeanwhile($"Service {name}", expected, present?.Version ?? 0, present?.Who ?? "");
        }

        if (present is null && request.Headers.IfMatch == "*")
        {
            throw new ProblemException(
                ProblemKinds.ChangedMeanwhile, $"Service {name} does not exist. Nothing was done. Omit If-Match to define it.");
        }
    }

    private static void Tag(ServiceDocument service, HttpResponse response) =>
        response.Headers.ETag = EntityVersions.Tag(service.Version);

    private static ServiceDocument Find(string name, ServiceList list) =>
        list.Services.FirstOrDefault(each => each.Name == name) ?? throw new ProblemException(
            ProblemKinds.UnknownService, $"There is no service '{Problems.Shown(name)}'. 'clusterctl service list' shows all.");

    private enum Order
    {
        Starting,
        Stopping,
        Moving,
        Restarting,
        Unmanaging,
        Managing,
    }
}
