using System.Text.Json.Nodes;
using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// Fences a Kubernetes node by the API server. The API knows nothing of power: a node that is not ready may be cut off from the
/// control plane only, a deleted pod's processes may run on, and the out-of-service taint is a claim that somebody makes. So success of
/// <see cref="FenceAction.Off"/> is never an observed off. It is a cut, where the configuration allows that, once the storage has
/// confirmed the detachment of all volumes that were attached; else the node is cordoned and a person has to look.
/// </summary>
internal sealed class KubernetesAgent(KubernetesOptions options, ISecretSource secrets) : IFenceAgent
{
    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => ConnectedAsync(
        request.Deadline,
        async api =>
        {
            var node = request.Action == FenceAction.On
                ? options.NodeToUnfence(request.Target, request.Plugs)
                : options.NodeOf(request.Target, request.Plugs);
            if (await OtherMachineAsync(api, node, request).ConfigureAwait(false) is { } wrong)
            {
                return wrong;
            }

            if (request.Action == FenceAction.On)
            {
                // Needs no drivers: a node that an earlier release cut off must be able to join again.
                return await ReleaseAsync(api, node, request.Target).ConfigureAwait(false);
            }

            options.RequireDrivers();
            return await (request.Action switch
            {
                FenceAction.Off when options.ProvesByVolumes => new CutAction(api, node, request.Target, options).RunAsync(),
                FenceAction.Off => CordonAsync(api, node, request.Target),
                _ => StatusAsync(api, node, request.Target),
            }).ConfigureAwait(false);
        },
        failed => failed,
        cancellation);

    /// <inheritdoc />
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => ConnectedAsync(
        request.Deadline,
        api => ProbeAsync(api, options.NodeOf(request.Target, request.Plugs), request),
        FenceProbe.From,
        cancellation);

    /// <inheritdoc />
    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => ConnectedAsync(
        deadline,
        async api =>
        {
            var nodes = await api.ListAsync("api/v1/nodes").ConfigureAwait(false);
            return new FenceTargetList(
                [.. nodes.Select(json => new NodeObject(json)).Select(node => new FenceTarget(node.Name, node.SystemUuid, PowerState.Unknown))],
                FenceFailure.None,
                $"The API server lists {nodes.Count} nodes.");
        },
        failed => new FenceTargetList([], failed.Failure, failed.Detail),
        cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<T> ConnectedAsync<T>(TimeSpan deadline, Func<KubeApi, Task<T>> act, Func<FenceResult, T> fail, CancellationToken cancellation)
    {
        try
        {
            var token = options.Token(secrets);
            using var server = new TrustedServer(
                options.Server, $"The API server {options.Server.Authority}", options.Trust, KubeApi.LongestAnswer, deadline);
            return await act(new KubeApi(server, token, server.Remaining, cancellation)).ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            return fail(FenceResult.Failed(error.Failure, error.Message));
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    /// <summary>The Kubernetes node may have been recreated on another machine since the last probe.</summary>
    private static async Task<FenceResult?> OtherMachineAsync(KubeApi api, string node, FenceRequest request)
    {
        if (request.Machine.IsUnknown || await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is not { } json)
        {
            return null;
        }

        var uuid = new NodeObject(json).SystemUuid;
        return MachineIdentity.Judge(uuid, request.Machine) is { Verdict: ProbeVerdict.Bad } verdict
            ? FenceResult.Failed(
                FenceFailure.WrongTarget,
                $"Kubernetes node {node} ({uuid}) is {verdict.OtherNode ?? "another machine"} and not {request.Target}. Check 'node'.")
            : null;
    }

    private async Task<FenceResult> CordonAsync(KubeApi api, string node, string target)
    {
        if (await PatchAsync(api, node, seen => seen.IsCordoned ? null : seen.Cordon()).ConfigureAwait(false) is null)
        {
            return CutAction.Missing(node, target);
        }

        return FenceResult.Failed(
            FenceFailure.NeedsHuman,
            $"Kubernetes node {node} ({target}) is cordoned. Kubernetes cannot verify that it is stopped, so its pods and volumes stay with it. "
            + $"Stop it by hand, check that it is off, and only then confirm it: clusterctl confirm {target} --who YOUR-NAME.");
    }

    private async Task<FenceResult> ReleaseAsync(KubeApi api, string node, string target) =>
        await PatchAsync(api, node, seen => seen.Release()).ConfigureAwait(false) is null
            ? CutAction.Missing(node, target)
            : FenceResult.Done(PowerState.Unknown, $"Kubernetes node {node} ({target}) may be used again: its out-of-service taint and this agent's cordon are removed.");

    private async Task<FenceResult> StatusAsync(KubeApi api, string node, string target)
    {
        if (await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is not { } json)
        {
            return CutAction.Missing(node, target);
        }

        var seen = new NodeObject(json);
        var storage = options.ProvesByVolumes ? await NodeStorage.ReadAsync(api, seen, options.CuttingDrivers).ConfigureAwait(false) : null;
        return FenceResult.Done(
            storage?.Power ?? PowerState.Unknown,
            $"Kubernetes node {node} ({target}) is {(seen.IsReady ? "ready" : "not ready")}{(seen.IsCordoned ? ", cordoned" : "")}"
            + $"{(seen.IsTainted ? ", tainted out of service" : "")}{(storage is { IsCut: true } ? ", cut off from its volumes" : "")}; its power is not known.");
    }

    private async Task<FenceProbe> ProbeAsync(KubeApi api, string node, ProbeRequest request)
    {
        options.RequireDrivers();
        if (await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is not { } json)
        {
            return FenceProbe.From(CutAction.Missing(node, request.Target)) with { Reach = ProbeVerdict.Good, Credentials = ProbeVerdict.Good };
        }

        var seen = new NodeObject(json);
        var missing = await AccessReview.MissingAsync(api, node, options.ProvesByVolumes).ConfigureAwait(false);
        var identity = MachineIdentity.Judge(seen.SystemUuid, new KnownMachine(request.KnownIdentities, "", [])).Verdict;
        var storage = options.ProvesByVolumes && missing.Count == 0
            ? await NodeStorage.ReadAsync(api, seen, options.CuttingDrivers).ConfigureAwait(false)
            : null;
        var failure = missing.Count > 0 ? FenceFailure.Privilege
            : identity == ProbeVerdict.Bad ? FenceFailure.WrongTarget
            : storage?.Objection is not null ? FenceFailure.Configuration
            : FenceFailure.None;
        var detail = failure switch
        {
            FenceFailure.Privilege => $"The service account may not {string.Join(", ", missing)}. Give it the rights that the documentation lists.",
            FenceFailure.WrongTarget => $"Kubernetes node {node} has the system UUID {seen.SystemUuid}, and {request.Target} is known as "
                + $"{string.Join(", ", request.KnownIdentities)}. Check 'node'.",
            FenceFailure.Configuration => $"Kubernetes node {node} {storage!.Objection}. Keep what it shares on volumes of the drivers "
                + "in 'cuttingDrivers', or fence it by a power device.",
            _ => $"Kubernetes node {node} is known and may be cut off{(options.ProvesByVolumes ? "" : "; an operator must confirm that it is stopped")}.",
        };
        return new FenceProbe(
            ProbeVerdict.Good, ProbeVerdict.Good, missing.Count > 0 ? ProbeVerdict.Bad : ProbeVerdict.Good, identity,
            storage?.Power ?? PowerState.Unknown, seen.SystemUuid, failure, detail);
    }

    /// <summary>Patches the node as it is now, again when somebody else changed it; null when there is no such node.</summary>
    private async Task<NodeObject?> PatchAsync(KubeApi api, string node, Func<NodeObject, JsonObject?> patch)
    {
        HttpFailure? trouble = null;
        while (true)
        {
            try
            {
                if (await api.GetAsync(NodeWork.PathOf(node)).ConfigureAwait(false) is not { } json)
                {
                    return null;
                }

                var seen = new NodeObject(json);
                if (patch(seen) is not { } change || await api.MergeAsync(NodeWork.PathOf(node), change).ConfigureAwait(false))
                {
                    return seen;
                }
            }
            catch (HttpFailure error) when (error.MayPass || (trouble is not null && error.Failure == FenceFailure.TimedOut))
            {
                // A last try that the deadline cut short tells less than the ones before.
                trouble = error.MayPass ? error : trouble;
            }

            if (api.Remaining <= options.Poll)
            {
                throw trouble ?? new HttpFailure(FenceFailure.TimedOut, mayPass: false, $"Kubernetes node {node} kept being changed by other clients. Try again.");
            }

            await api.PauseAsync(options.Poll).ConfigureAwait(false);
        }
    }
}
