using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Cluster.Api.Contract;

/// <summary>
/// How a client reads and prints the answers of a later release: unknown <see cref="EnumWords"/> are kept, and unknown settings
/// are skipped. Definitions of devices and services stay strict, because a client would write them back without what it skipped.
/// </summary>
public static class AnswerJson
{
    private static readonly Lazy<JsonSerializerOptions> s_options = new(() =>
    {
        JsonSerializerOptions options = new(ApiJson.Default.Options)
        {
            TypeInfoResolver = ApiJson.Default.WithAddedModifier(SkipUnknownSettings),
            Converters = { new Mark() },
        };
        options.MakeReadOnly();
        return options;
    });

    /// <summary>The tolerant form of a type of <see cref="ApiJson"/>; any other type as it is.</summary>
    public static JsonTypeInfo<T> Of<T>(JsonTypeInfo<T> type) =>
        type.Options == ApiJson.Default.Options ? s_options.Value.GetTypeInfo<T>() : type;

    internal static bool Owns(JsonSerializerOptions options) => options.Converters is [Mark];

    private static void SkipUnknownSettings(JsonTypeInfo type)
    {
        JsonTypeInfo settings = ApiJson.Default.SettingsValues;
        if (type.Type == settings.Type || settings.Properties.Any(section => section.PropertyType == type.Type))
        {
            type.UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip;
        }
    }

    /// <summary>Converts nothing. It marks the options, and so also keeps them off the generated, strict code.</summary>
    private sealed class Mark : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => false;

        public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) => null;
    }
}
