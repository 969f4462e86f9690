using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Cluster.Tests.Support;

/// <summary>JSON of whatever a test puts together. The product's own JSON needs no reflection, and its tests run with that switched off, as in what is shipped.</summary>
public static class AnyJson
{
    private static readonly JsonSerializerOptions s_options = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    /// <summary>Writes it.</summary>
    public static string Of<T>(T value) => JsonSerializer.Serialize(value, s_options);
}
