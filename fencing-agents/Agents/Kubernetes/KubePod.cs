using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A pod of a stopped machine, as it was read.</summary>
public sealed class KubePod
{
    private readonly KubeApi _api;
    private readonly JsonObject _json;

    internal KubePod(KubeApi api, JsonObject json) => (_api, _json) = (api, json);

    /// <summary>Its path in the API.</summary>
    public string Path => NodeWork.PlaceOf(_json).Path;

    /// <summary>What distinguishes it from a later pod of its name.</summary>
    public string Uid => KubeApi.Text(_json, "metadata", "uid");

    /// <summary>Whether its phase is final.</summary>
    public bool HasEnded => KubeApi.Text(_json, "status", "phase") is "Failed" or "Succeeded";

    /// <summary>Its name and its finalizers, for an operator.</summary>
    public string Description => $"pod {KubeApi.Text(_json, "metadata", "namespace")}/{KubeApi.Text(_json, "metadata", "name")}"
        + (Finalizers.Count == 0 ? "" : $" (finalizer {string.Join(", ", Finalizers.Select(each => KubeApi.Text(each)))})");

    private JsonArray Finalizers => _json["metadata"]?["finalizers"] as JsonArray ?? [];

    /// <summary>Sets the phase Failed if it will outlast its deletion. A Job removes its finalizer only then.</summary>
    public Task FailAsync() => HasEnded || Finalizers.Count == 0
        ? Task.CompletedTask
        : _api.MergeStatusAsync(Path, new JsonObject { ["uid"] = Uid }, new JsonObject { ["phase"] = "Failed" });

    /// <summary>Takes it out of its Services; false if it has changed since it was read.</summary>
    internal Task<bool> MarkNotReadyAsync() => ReadyCondition.Text(_json, "status") == "True"
        ? ReadyCondition.SetAsync(_api, Path, _json, "False", "NodeNotReady")
        : Task.FromResult(true);
}
