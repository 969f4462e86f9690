using System.Text.Json.Serialization;
using Cluster.Api.Cli.Kubernetes.Workers;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>What the issuer and the workers store and exchange.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Roster))]
[JsonSerializable(typeof(WorkerClaim))]
[JsonSerializable(typeof(Enrollment))]
internal sealed partial class EnrollmentJson : JsonSerializerContext;
