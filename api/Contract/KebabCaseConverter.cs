using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>
/// Writes enum values as kebab-case words (<c>observed-off</c>) and reads only these words, never numbers. Under
/// <see cref="AnswerJson"/> it also takes the words of a later release.
/// </summary>
/// <typeparam name="TEnum">The enum.</typeparam>
public sealed class KebabCaseConverter<TEnum> : JsonConverterFactory
    where TEnum : struct, Enum
{
    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(TEnum);

    /// <inheritdoc/>
    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) => AnswerJson.Owns(options)
        ? new AnyWord()
        : new JsonStringEnumConverter<TEnum>(JsonNamingPolicy.KebabCaseLower, allowIntegerValues: false)
            .CreateConverter(typeToConvert, options);

    private sealed class AnyWord : JsonConverter<TEnum>
    {
        public override TEnum Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.String ? EnumWords.Parse<TEnum>(reader.GetString()!) : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, TEnum value, JsonSerializerOptions options) =>
            writer.WriteStringValue(EnumWords.Of(value));
    }
}
