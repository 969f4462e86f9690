using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Transport.Security;
using NodeRules = Cluster.Membership.NodeRules;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// A member's part of <c>clusterctl share</c>. Each step starts from what the cluster has now, so a repeated run completes an
/// interrupted one.
/// </summary>
internal sealed class Admission(ApiClient api, ModelNode model, ShareRequest request, CancellationToken cancellation)
{
    /// <exception cref="CliException">It is refused.</exception>
    public async Task<ShareAnswer> RunAsync()
    {
        if (!CertificateSummary.OfFile(model.Authority).Any(each => each.Fingerprint == request.Authority))
        {
            throw Refused($"{model.Name} does not trust the CA that --ca names. Check --ca and --ssh");
        }

        ClusterFencing cluster = await ClusterFencing.ReadAsync(api, request.Who, cancellation).ConfigureAwait(false);
        NodeDocument member = cluster.Nodes.FirstOrDefault(each => each.Name == model.Name)
            ?? throw Refused($"{model.Name} is no member. Name another one with --ssh");
        NodeDocument? present = cluster.Nodes.FirstOrDefault(each => each.Name == request.Name);
        NodeDocument node = Wanted(member, present, cluster.Nodes);
        bool isSame = present is { Founder: false } && present.Arbiter == node.Arbiter
            && present.Addresses.SequenceEqual(node.Addresses);
        var answer = new ShareAnswer(
            model.Name,
            DateTimeOffset.UtcNow.ToUnixTimeSeconds(),
            [.. node.Addresses],
            node.Arbiter,
            [.. cluster.Nodes.Where(each => each.State == NodeState.Up).Select(each => each.Name)],
            []);
        if (isSame && present!.State == NodeState.Absent)
        {
            answer = answer with { Id = present.Id };
        }
        else if (isSame && present!.Id == request.SharedId && request.Step == ShareStep.Check
            && (present.State == NodeState.Up || !request.Replaces))
        {
            return answer with { Id = present.Id, HasJoined = true };
        }
        else if (present is not null)
        {
            // A second share with the id of a node that has run would let two machines act as one node.
            answer = request.Replaces ? answer with { ReplacedId = present.Id } : throw Refused(
                $"it is already node {present.Id}, at {string.Join(", ", present.Addresses)}. Choose another name, "
                + "or add --replace if this machine takes its place");
        }

        var draft = new ShareDraft(model, member, node, request);
        var devices = new NewDevices(cluster.Layout, model.Name, node, request, draft.Joining);
        if (request.Step == ShareStep.StorePassword)
        {
            PrivateFiles.Replace(
                Path.Combine(model.Places.Configuration, devices.PasswordPath!), request.Password!, PrivateFiles.OwnerOnly);
            return answer;
        }

        draft.Carry(devices.Layout.Devices.Values);
        await TryAsync(cluster, node, answer, devices).ConfigureAwait(false);
        return request.Step == ShareStep.Check
            ? answer
            : await AdmitAsync(cluster, member, node, answer, devices).ConfigureAwait(false);
    }

    /// <summary>The node as it is to be. It has the member's id until it is admitted.</summary>
    private NodeDocument Wanted(NodeDocument member, NodeDocument? present, IReadOnlyList<NodeDocument> nodes)
    {
        IReadOnlyList<string> typed = request.Addresses.Length > 0 ? request.Addresses : present?.Addresses
            ?? (request.Replaces ? throw Refused("there is no such node to replace. Check the name") : [request.Name]);
        string[] addresses =
        [
            .. typed.Select((text, index) =>
                NodeDescription.ParseAddress(
                    text, NodeMove.Parse(member.Addresses.ElementAtOrDefault(index) ?? member.Addresses[0]).Port)?.ToString()
                ?? throw new CliException(
                    ExitCode.Usage, $"'{text}' is not an address that other nodes can reach. Write HOST or HOST:PORT.")),
        ];
        string? fault = nodes.FirstOrDefault(each => each.Name != request.Name && each.Addresses.Intersect(addresses).Any())
            is { } other ? $"{other.Name} has that address. Give the node its own" : NodeRules.Fault(addresses);
        return fault is not null ? throw Refused(fault) : member with
        {
            Name = request.Name,
            Addresses = addresses,
            Arbiter = request.IsArbiter || present is { Arbiter: true },
            Votes = present?.Votes ?? 1,
            Labels = request.Labels ?? present?.Labels ?? new Dictionary<string, string>(),
        };
    }

    private async Task TryAsync(ClusterFencing cluster, NodeDocument node, ShareAnswer plan, NewDevices devices)
    {
        await (plan.ReplacedId == 0 ? AddAsync(node, isDry: true) : RemoveAsync(isDry: true)).ConfigureAwait(false);
        if (request.Labels is not null && plan.Id + plan.ReplacedId != 0)
        {
            await cluster.TryAsync(Relabelling(), cancellation).ConfigureAwait(false);
        }

        foreach ((string name, FenceDeviceSpec device) in devices.Written)
        {
            await cluster.TryAsync(name, device, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<ShareAnswer> AdmitAsync(
        ClusterFencing cluster, NodeDocument member, NodeDocument node, ShareAnswer plan, NewDevices devices)
    {
        if (member.Arbiter && !node.Arbiter)
        {
            throw Refused($"{member.Name} is an arbiter, and has no lock manager to copy. Name another member first");
        }

        if (plan.ReplacedId != request.ConfirmedId)
        {
            throw Refused("another change of the node came first. Run the command again");
        }

        JoinDocument joined;
        try
        {
            // The old node goes before its device changes: the new machine's "off" is no evidence about the old one.
            await (plan.ReplacedId == 0 ? Task.CompletedTask : RemoveAsync(isDry: false)).ConfigureAwait(false);
            await AddAsync(node, isDry: false).ConfigureAwait(false);
            joined = await JoinAsync(node).ConfigureAwait(false);
            if (!FencingFields.AreEqual(joined.Node.Labels, node.Labels))
            {
                await cluster.WriteAsync(Relabelling(), cancellation).ConfigureAwait(false);
            }

            foreach ((string name, FenceDeviceSpec device) in devices.Written)
            {
                if (cluster.Layout.Devices.GetValueOrDefault(name) is not { } old || !FencingFields.AreEqual(old, device))
                {
                    await cluster.WriteAsync(new FencingStep.PutDevice(name, device), cancellation).ConfigureAwait(false);
                }
            }
        }
        catch (CliException error)
        {
            throw new CliException(
                error.Code,
                $"{error.Message}\nThe admission may be incomplete. Run the command again with "
                + $"{node.Name}={string.Join(',', node.Addresses)}{(node.Arbiter ? " --arbiter" : "")}"
                + string.Concat(node.Labels.Select(label => $" --label '{label.Key}={label.Value}'"))
                + (node.Votes > 1 ? $", and then 'clusterctl nodes set {node.Name} --votes {node.Votes}'." : ""));
        }

        var draft = new ShareDraft(model, member, joined.Node, request);
        draft.Carry(devices.Layout.Devices.Values);
        return plan with
        {
            Id = joined.Node.Id,
            Share = draft.ToShare(joined.Cluster, joined.Founders),
            Devices = devices.Used,
            Notes =
            [
                .. draft.Notes,
                .. node.Arbiter ? [] : devices.Notes(),
                .. from name in devices.Kept
                   where plan.ReplacedId != 0
                   select $"{name} is unchanged. If it still leads to the old machine, correct it before you install: "
                       + $"its 'off' would pass the locks of a running {node.Name} on.",
                .. from other in cluster.Nodes
                   where devices.PasswordPath is not null && other.State != NodeState.Up && other.Name != node.Name
                   select $"{other.Name} is not running. Copy {devices.PasswordPath} to it, so that it can fence {node.Name}.",
            ],
        };
    }

    private FencingStep.ChangeNode Relabelling() => new(request.Name, new NodeProperties(null, request.Labels));

    private Task<(NodeDocument Document, string Text)> AddAsync(NodeDocument node, bool isDry) => api.PostAsync(
        isDry ? "/v1/nodes?dryRun=true" : "/v1/nodes",
        new NodeAddRequest
        {
            Who = request.Who,
            Name = node.Name,
            Addresses = node.Addresses,
            Votes = (uint)node.Votes,
            Arbiter = node.Arbiter,
            Labels = node.Labels,
        },
        ApiJson.Default.NodeAddRequest,
        ApiJson.Default.NodeDocument,
        null,
        cancellation);

    private Task<(NodeDocument Document, string Text)> RemoveAsync(bool isDry) => api.DeleteAsync(
        $"/v1/nodes/{Uri.EscapeDataString(request.Name)}?who={Uri.EscapeDataString(request.Who)}"
            + $"&confirm={Uri.EscapeDataString(request.Name)}{(isDry ? "&dryRun=true" : "")}",
        ApiJson.Default.NodeDocument,
        cancellation);

    /// <summary>For a node that is added already, this checks its certificate and returns the initial members.</summary>
    private async Task<JoinDocument> JoinAsync(NodeDocument node) => (await api.PostAsync(
        "/v1/join",
        new JoinRequest
        {
            Name = node.Name,
            Addresses = node.Addresses,
            Arbiter = node.Arbiter,
            Certificate = request.Certificate,
            SignedAt = request.SignedAt,
            Signature = request.Signature,
        },
        ApiJson.Default.JoinRequest,
        ApiJson.Default.JoinDocument,
        null,
        cancellation).ConfigureAwait(false)).Document;

    private CliException Refused(string why) => new(ExitCode.Refused, $"{request.Name} was not admitted: {why}.");
}
