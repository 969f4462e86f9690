using System.Text.Json;

namespace Cluster.Fencing.Redfish.Model;

/// <summary>What a service says of an error (DSP0266, 8.6): in <c>error</c>, in <c>@Message.ExtendedInfo</c>, in a task's <c>Messages</c>.</summary>
/// <param name="Keys">The messages' keys without registry and version, e.g. <c>InsufficientPrivilege</c>.</param>
/// <param name="Text">The messages, not yet fit to be shown; empty when there is none.</param>
internal sealed record ErrorWords(IReadOnlyList<string> Keys, string Text)
{
    private const string ExtendedInfo = "@Message.ExtendedInfo";
    private const int MostMessages = 3;

    public static ErrorWords From(JsonElement? body)
    {
        var error = Fields.Of(body, "error");
        List<JsonElement> messages =
        [
            .. Fields.Each(error, ExtendedInfo),
            .. Fields.Each(body, ExtendedInfo),
            .. Fields.Each(body, "Messages"),
        ];
        List<string> keys = [.. messages.Select(message => Key(Fields.Text(message, "MessageId"))), Key(Fields.Text(error, "code"))];
        List<string> texts = [.. messages.Select(Sentence).Where(text => text.Length > 0).Distinct().Take(MostMessages)];
        if (texts.Count == 0 && Fields.Text(error, "message") is { Length: > 0 } only)
        {
            texts.Add(only);
        }

        return new ErrorWords([.. keys.Where(key => key.Length > 0)], string.Join(' ', texts));
    }

    public bool Has(params string[] keys) => Keys.Any(key => keys.Contains(key, StringComparer.OrdinalIgnoreCase));

    /// <summary>Whether a word stands in what it says.</summary>
    public bool Says(string word) =>
        Text.Contains(word, StringComparison.OrdinalIgnoreCase) || Keys.Any(key => key.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static string Key(string messageId) => messageId.Split('.')[^1];

    private static string Sentence(JsonElement message)
    {
        var key = Key(Fields.Text(message, "MessageId"));
        var text = Fields.Text(message, "Message");
        return text.Length == 0 ? key : key.Length == 0 ? text : $"{key}: {text}";
    }
}
