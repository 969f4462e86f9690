using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cluster.Api.Server.Reports;

/// <summary>What daemons send each other for a report.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ReportQuestion))]
[JsonSerializable(typeof(DateTime))]
internal sealed partial class ReportJson : JsonSerializerContext;
