using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cluster.Locks.Inspection;

/// <summary>How questions and answers are written: camel case, absent instead of null, words instead of numbers.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.Strict,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(LockQuestion))]
[JsonSerializable(typeof(LockMemberReport))]
[JsonSerializable(typeof(ResourcePage))]
[JsonSerializable(typeof(PurgeReport))]
[JsonSerializable(typeof(LockProcessReport))]
[JsonSerializable(typeof(EndedSessionsReport))]
public sealed partial class InspectionJson : JsonSerializerContext;
