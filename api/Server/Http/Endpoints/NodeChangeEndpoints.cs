using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Joining;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The life of nodes: admitting, changing, draining and removing them, and letting one leave.</summary>
internal static class NodeChangeEndpoints
{
    private const string WhoExample = """{"who":"your name"}""";

    private static readonly RequestHeaderMetadata s_ifMatch = new("If-Match", "The expected current version, in quotes: the node's ETag. * for any.");

    public static void MapNodeChanges(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/nodes", AddAsync)
            .WithName("addNode").WithTags("nodes")
            .WithSummary("Add a node as an operator")
            .WithDescription("The node is listed as absent until its daemon joins. It starts as a learner, and becomes a voter "
                + "once it has caught up if there are fewer voters than the settings ask for. An identical request gets the "
                + "same response. POST /v1/join admits by token and also returns the node's configuration.")
            .Accepts<NodeAddRequest>("application/json")
            .Submits(ProblemKinds.Conflict, ProblemKinds.EngineLimit);
        routes.MapPatch("/v1/nodes/{name}", ChangeAsync)
            .WithName("changeNode").WithTags("nodes")
            .WithSummary("Change a node's properties")
            .WithDescription("Addresses, votes, labels, maintenance, draining and arbiter role; omitted fields keep their "
                + "values. Name and id can't be changed. With If-Match it is refused if another change came first.")
            .Accepts<NodeChangeRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.Conflict, ProblemKinds.ChangedMeanwhile, ProblemKinds.EngineLimit)
            .WithMetadata(s_ifMatch);
        routes.MapPost("/v1/nodes/{name}/drain", ([Description("The node's name.")] string name, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation) =>
                SwitchAsync(name, "Draining", (change, on) => change.Draining = on, request, cluster, writer, cancellation))
            .WithName("drainNode").WithTags("nodes")
            .Takes(ApiRole.Operator)
            .WithSummary("Start or stop draining a node")
            .WithDescription("The node's lock managers are asked to leave their groups, and new joins are refused. GET /v1/groups shows the remaining members.")
            .Accepts<NodeSwitchRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.ChangedMeanwhile)
            .WithMetadata(s_ifMatch);
        routes.MapPost("/v1/nodes/{name}/maintenance", ([Description("The node's name.")] string name, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation) =>
                SwitchAsync(name, "Maintenance of", (change, on) => change.Maintenance = on, request, cluster, writer, cancellation))
            .WithName("maintainNode").WithTags("nodes")
            .Takes(ApiRole.Operator)
            .WithSummary("Start or end a node's maintenance")
            .WithDescription("The cluster does not power the node off automatically. If it goes down, what it holds is still released only on proof that it is stopped.")
            .Accepts<NodeSwitchRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.ChangedMeanwhile)
            .WithMetadata(s_ifMatch);
        routes.MapPost("/v1/nodes/{name}/leave", LeaveAsync)
            .WithName("leaveNode").WithTags("nodes")
            .Takes(ApiRole.Operator)
            .WithSummary("Leave gracefully and stop this node's daemon")
            .WithDescription("The node leaves gracefully, so it is not fenced. Send the request to the node itself. It is "
                + "refused while the node's lock managers are in groups (drain it first), without quorum, and, unless 'force' "
                + "is set, if the remaining nodes would lose quorum. The node stays listed and rejoins when its daemon "
                + "restarts; DELETE removes it.")
            .Accepts<NodeLeaveRequest>("application/json")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.WrongNode, ProblemKinds.WouldLoseQuorum, ProblemKinds.Stale);
        routes.MapDelete("/v1/nodes/{name}", RemoveAsync)
            .WithName("removeNode").WithTags("nodes")
            .WithSummary("Remove a node")
            .WithDescription("The node must have left, be fenced or never have joined, and nothing may be waiting for proof "
                + "that it is stopped. It can't rejoin under its id; its name may be reused. With If-Match it is refused if the "
                + "node has changed.")
            .Submits(ProblemKinds.UnknownNode, ProblemKinds.ChangedMeanwhile)
            .WithMetadata(s_ifMatch);
    }

    /// <summary>A name that certificates can bear too.</summary>
    public static string NodeName(string? name) => PeerName.IsName(name ?? "")
        ? name!
        : throw Problems.InvalidBody($"'name' is '{Problems.Shown(name ?? "")}', which is not a valid node name. Use {PeerName.NameRule}.");

    public static string[] Addresses(IReadOnlyList<string>? addresses) => addresses is { Count: > 0 } && addresses.All(each => !string.IsNullOrWhiteSpace(each))
        ? [.. addresses.Select(NotMistyped)]
        : throw Problems.InvalidBody("'addresses' is missing or empty. List the node's peer addresses, e.g. [\"10.0.0.4:7101\"].");

    public static IEnumerable<Label> Labels(IReadOnlyDictionary<string, string>? labels) =>
        labels?.OrderBy(label => label.Key, StringComparer.Ordinal)
            .Select(label => new Label { Key = label.Key, Value = RequestBody.Optional(label.Value, "labels." + Problems.Shown(label.Key), 256) }) ?? [];

    private static string NotMistyped(string address) => HostText.IsMistypedIp(address.Split(':')[0])
        ? throw Problems.InvalidBody($"'addresses' holds '{Problems.Shown(address)}', which {HostText.MistypedIp}.")
        : address;

    private static async Task<Created<NodeDocument>> AddAsync(
        HttpRequest request, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeAddRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.NodeAddRequest, """{"who":"your name","name":"n4","addresses":["10.0.0.4:7101"]}""").ConfigureAwait(false);
        string name = NodeName(body.Name);
        var add = new NodeAdd
        {
            Node = body.Id ?? 0,
            Name = name,
            Votes = body.Votes is 0 ? throw Problems.InvalidBody("'votes' is 0. Use 1 to 1000; the cluster decides whether the node becomes a voter.") : body.Votes ?? 1,
            IsArbiter = body.Arbiter ?? false,
            Who = RequestBody.Who(body.Who),
        };
        add.Addresses.AddRange(Addresses(body.Addresses));
        add.Labels.AddRange(Labels(body.Labels));
        await writer.SubmitAsync($"Adding node {name}", new Command { NodeAdd = add }, cancellation).ConfigureAwait(false);
        NodeDocument node = await NodeEndpoints.FindAsync(name, writer.After, cancellation).ConfigureAwait(false);
        return TypedResults.Created(node.Url, node);
    }

    private static async Task<Ok<NodeDocument>> ChangeAsync(
        [Description("The node's name.")] string name, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        NodeChangeRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.NodeChangeRequest, """{"who":"your name","labels":{"rack":"b7"}}""").ConfigureAwait(false);
        var change = new NodeConfigure
        {
            Node = node.Id,
            Who = RequestBody.Who(body.Who),
            SetLabels = body.Labels is not null,
            BasedOn = NodeTag.Asked(request, node.Url),
        };
        if (body.Addresses is not null)
        {
            change.Addresses.AddRange(Addresses(body.Addresses));
        }

        if (body.Votes is { } votes)
        {
            change.Votes = votes;
        }

        if (body.Arbiter is { } arbiter)
        {
            change.Arbiter = arbiter;
        }

        if (body.Maintenance is { } maintenance)
        {
            change.Maintenance = maintenance;
        }

        if (body.Draining is { } draining)
        {
            change.Draining = draining;
        }

        change.Labels.AddRange(Labels(UpgradeProgress.KeepHold(node.Labels, body.Labels)));
        string? warning = await WarningAsync(PlanOf(node, change), cluster, cancellation).ConfigureAwait(false);
        return Warned(
            await SubmitAsync($"Changing {node.Name}", node.Name, change, request, cluster, writer, cancellation).ConfigureAwait(false),
            warning);
    }

    private static async Task<Ok<NodeDocument>> SwitchAsync(
        string name,
        string what,
        Action<NodeConfigure, bool> set,
        HttpRequest request,
        ICluster cluster,
        ClusterWriter writer,
        CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        NodeSwitchRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.NodeSwitchRequest, WhoExample).ConfigureAwait(false);
        var change = new NodeConfigure { Node = node.Id, Who = RequestBody.Who(body.Who), BasedOn = NodeTag.Asked(request, node.Url) };
        set(change, body.On ?? true);
        what = $"{what} {node.Name}";
        string? warning = await WarningAsync(PlanOf(node, change), cluster, cancellation).ConfigureAwait(false);
        if (!change.Maintenance || writer.IsDry)
        {
            return Warned(
                await SubmitAsync(what, node.Name, change, request, cluster, writer, cancellation).ConfigureAwait(false), warning);
        }

        MaintenanceStart start = new(cluster, writer, request.HttpContext.RequestServices.GetRequiredService<ApiLimits>());
        change.AwaitsNode = !await start.IsSilentAsync(node).ConfigureAwait(false);

        // A caller that goes away must not leave the maintenance pending. Each step has a time limit of its own.
        Command command = new() { NodeConfigure = change };
        await SubmitAsync(what, node.Name, command, change.BasedOn, cluster, writer, CancellationToken.None)
            .ConfigureAwait(false);
        NodeDocument after = await start.CompleteAsync(node, change).ConfigureAwait(false);
        return Warned(NodeEndpoints.Tagged(after, request.HttpContext.Response), warning);
    }

    private static ForecastQuestion PlanOf(NodeDocument node, NodeConfigure change) => new()
    {
        Node = node.Name,
        Drain = change.Draining ? node.Name : null,
        Maintenance = change.Maintenance ? node.Name : null,
    };

    /// <summary>The services that planned work stops, and the failovers that it ends; null if there are none.</summary>
    private static async Task<string?> WarningAsync(ForecastQuestion plan, ICluster cluster, CancellationToken cancellation)
    {
        try
        {
            return plan.HasPlan ? (await cluster.ForecastAsync(plan, cancellation).ConfigureAwait(false)).Plan?.Warning : null;
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.WrongState)
        {
            // The command itself gets the refusal.
            return null;
        }
    }

    private static Ok<NodeDocument> Warned(Ok<NodeDocument> answer, string? warning) => warning is null
        ? answer
        : TypedResults.Ok(answer.Value! with { Warning = answer.Value.Warning is { } own ? $"{warning}. {own}" : warning });

    private static async Task<Ok<NodeDocument>> SubmitAsync(
        string what, string name, NodeConfigure change, HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        await SubmitAsync(what, name, new Command { NodeConfigure = change }, change.BasedOn, cluster, writer, cancellation).ConfigureAwait(false);
        return NodeEndpoints.Tagged(await NodeEndpoints.FindAsync(name, writer.After, cancellation).ConfigureAwait(false), request.HttpContext.Response);
    }

    /// <summary>The command bears the version that it is made from, and the state compares it: nothing can come in between.</summary>
    private static async Task SubmitAsync(
        string what, string name, Command command, ulong basedOn, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        try
        {
            await writer.SubmitAsync(what, command, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict && basedOn != 0)
        {
            throw Problems.NodeChangedMeanwhile(NodeTag.Of(basedOn), await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false));
        }
    }

    private static async Task<Accepted<NodeDocument>> LeaveAsync(
        [Description("The name of the node that answers.")] string name,
        HttpRequest request, ICluster cluster, ClusterWriter writer, LeaveOrder order, CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        NodeLeaveRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.NodeLeaveRequest, WhoExample).ConfigureAwait(false);
        (writer.Who, writer.Node) = (RequestBody.Who(body.Who), node.Name);
        writer.Deed = $"The graceful leave of {node.Name}, requested by {writer.Who}{(body.Force == true ? ", even if quorum is lost" : "")}";
        string answering = (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).AnsweredBy;
        if (node.Name != answering)
        {
            throw Problems.WrongNode(node, answering);
        }

        // Without a quorum nobody hears a farewell, and who holds locks can't say one: ending all the same would have the node fenced.
        await writer.CatchUpAsync($"The graceful leave of {node.Name}", cancellation).ConfigureAwait(false);
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        string[] members = [.. now.Groups.SelectMany(group => group.Members.Where(member => member.Node == node.Name).Select(member => $"{group.Name} ({member.Endpoint})"))];
        if (members.Length > 0)
        {
            IEnumerable<string?> lockSpaces =
                now.Groups.Where(group => group.Members.Any(member => member.Node == node.Name)).Select(group => group.KernelLockSpace);
            throw Problems.StillUsed(node.Name, members, [.. lockSpaces.OfType<string>().Distinct()]);
        }

        string? warning =
            await WarningAsync(new() { Node = node.Name, Leave = node.Name }, cluster, cancellation).ConfigureAwait(false);
        node = await SayFarewellAsync(node, keepQuorum: body.Force != true, cluster, writer, cancellation).ConfigureAwait(false);
        if (!writer.IsDry)
        {
            order.Ask();
        }

        return TypedResults.Accepted(node.Url, node with { Warning = warning });
    }

    /// <summary>The state decides, so that no other node's farewell, and no lock manager's join, comes between the check and the deed. A node that is refused runs on.</summary>
    /// <returns>The node afterwards.</returns>
    private static async Task<NodeDocument> SayFarewellAsync(NodeDocument node, bool keepQuorum, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        // The only check for a daemon that votes and is no member, and below FeatureLevels.KeepQuorum.
        if (keepQuorum && !await cluster.CanSpareAsync(node.Id, cancellation).ConfigureAwait(false))
        {
            throw Problems.Indispensable(node.Name);
        }

        ulong life = await cluster.ReadOwnLifeAsync(cancellation).ConfigureAwait(false);
        if (life == 0)
        {
            await writer.RecordAsync("node-leave", $"The graceful leave of {node.Name}", node.Name).ConfigureAwait(false);
            return node;
        }

        try
        {
            var leave = new NodeLeave { Node = node.Id, Incarnation = life, KeepQuorum = keepQuorum, MarksStranded = !keepQuorum };
            await writer.SubmitAsync($"The graceful leave of {node.Name}", new Command { NodeLeave = leave }, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.WouldLoseQuorum)
        {
            throw Problems.Indispensable(node.Name);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Stale)
        {
            // Another request, or a signal, may have said the same farewell first.
            if ((await NodeEndpoints.FindAsync(node.Name, cluster, cancellation).ConfigureAwait(false)).State != NodeState.Left)
            {
                throw;
            }
        }

        // Not read anew: the daemon is ending by now.
        return node with { State = NodeState.Left };
    }

    private static async Task<Ok<NodeDocument>> RemoveAsync(
        [Description("The node's name.")] string name,
        [Description("Who removes it. Required.")] string? who,
        [Description("The node's name again, as a confirmation. Required.")] string? confirm,
        HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        NodeDocument node = await NodeEndpoints.FindAsync(name, cluster, cancellation).ConfigureAwait(false);
        string remover = RequestBody.Who(who);
        if (confirm != node.Name)
        {
            throw Problems.InvalidParameter(
                $"'confirm' must repeat the node's name, '{node.Name}': its id can never be reused. Nothing was done.");
        }

        UpgradeEndpoints.RequireHoldWithout(node, await cluster.ReadAsync(cancellation).ConfigureAwait(false));
        var remove = new NodeRemove { Node = node.Id, Who = remover, BasedOn = NodeTag.Asked(request, node.Url) };
        remove.Revokes =
            (await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false)).Settings.Values.Fencing.RevokeRemoved;
        await SubmitAsync($"Removing {node.Name}", node.Name, new Command { NodeRemove = remove }, remove.BasedOn, cluster, writer, cancellation).ConfigureAwait(false);
        if (remove.Revokes)
        {
            await RevocationEndpoints.PassSecondAsync(writer, cancellation).ConfigureAwait(false);
        }

        return TypedResults.Ok(node);
    }
}
