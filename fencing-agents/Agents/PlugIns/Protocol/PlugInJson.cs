using System.Text.Json.Serialization;

namespace Cluster.Fencing.PlugIns.Protocol;

/// <summary>The messages as JSON. The plug-in contract's own types go over as they are; what of them is only computed stays behind.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(HostOrder))]
[JsonSerializable(typeof(HostReply))]
internal sealed partial class PlugInJson : JsonSerializerContext;
