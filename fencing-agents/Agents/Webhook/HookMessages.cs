using System.Text.Json.Serialization;

namespace Cluster.Fencing.Webhook;

/// <summary>What the service is sent.</summary>
/// <param name="Version">1; grows when a field changes its meaning.</param>
/// <param name="Id">A new one for each question, the same for repeats of one order: a service may take it for an idempotency key.</param>
/// <param name="Device">The fence device's name.</param>
/// <param name="Target">The node's name.</param>
/// <param name="Plugs">What the target is called at the device; empty when only its name is known.</param>
/// <param name="Action"><c>off</c>, <c>on</c>, <c>status</c> or <c>monitor</c>.</param>
/// <param name="DeadlineMs">How long the answer is of use.</param>
internal sealed record HookRequest(
    int Version, string Id, string Device, string Target, IReadOnlyList<string> Plugs, string Action, long DeadlineMs);

/// <summary>What the service answers.</summary>
/// <param name="Id">The request's, repeated.</param>
/// <param name="Target">The request's, repeated.</param>
/// <param name="Power"><c>on</c>, <c>off</c> or <c>unknown</c>, as observed; needed in answers to <c>status</c>.</param>
/// <param name="Detail">A sentence for the operator.</param>
internal sealed record HookAnswer(string? Id, string? Target, string? Power, string? Detail);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, MaxDepth = 8)]
[JsonSerializable(typeof(HookRequest))]
[JsonSerializable(typeof(HookAnswer))]
internal sealed partial class HookJson : JsonSerializerContext;
