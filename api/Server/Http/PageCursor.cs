using System.Buffers.Text;
using System.Text;

namespace Cluster.Api.Server.Http;

/// <summary>
/// A place in a list, as the answer names it and the next request repeats it: behind the item with this key, whether that is still there or not. What it looks like is
/// nobody's business but the daemons'.
/// </summary>
internal static class PageCursor
{
    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static string Write(string list, string key) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{list}:{key}"));

    /// <returns>The key; null when there is no cursor.</returns>
    /// <exception cref="ProblemException">It is none, or one of another list.</exception>
    public static string? Read(string? cursor, string list)
    {
        if (string.IsNullOrEmpty(cursor))
        {
            return null;
        }

        try
        {
            string text = s_strict.GetString(Base64Url.DecodeFromChars(cursor));
            if (text.StartsWith($"{list}:", StringComparison.Ordinal))
            {
                return text[(list.Length + 1)..];
            }
        }
        catch (Exception error) when (error is FormatException or DecoderFallbackException)
        {
            // Told below, like one of another list.
        }

        throw Problems.InvalidParameter($"cursor={Problems.Shown(cursor)} is not a valid cursor for this list. Pass the 'next' of the previous page, or omit it to start over.");
    }
}
