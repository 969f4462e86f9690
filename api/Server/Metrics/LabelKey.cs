using System.Globalization;
using System.Runtime.CompilerServices;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// A measurement's tags as one text, by which its series is found without allocating. Labels are sorted by name, and each name
/// and value follows one character that holds its length.
/// </summary>
internal static class LabelKey
{
    private const int MaxLabels = 16;

    /// <summary>Writes the key into <paramref name="into"/>; labels that do not fit are left out whole.</summary>
    /// <returns>The number of characters.</returns>
    public static int Write(ReadOnlySpan<KeyValuePair<string, object?>> tags, Span<char> into)
    {
        Labels buffer = default;
        Span<(string Name, object? Value)> labels = buffer[..Math.Min(tags.Length, MaxLabels)];
        for (int at = 0; at < labels.Length; at++)
        {
            string name = MetricName.Label(tags[at].Key);
            int place = at;
            for (; place > 0 && string.CompareOrdinal(labels[place - 1].Name, name) > 0; place--)
            {
                labels[place] = labels[place - 1];
            }

            labels[place] = (name, tags[at].Value);
        }

        int length = 0;
        string? last = null;
        foreach ((string name, object? value) in labels)
        {
            // prometheus-net throws at two labels of one name; the first counts.
            if (name != last)
            {
                length += Append(name, value, into[length..]);
                last = name;
            }
        }

        return length;
    }

    /// <summary>The labels that a key was written from.</summary>
    public static (string[] Names, string[] Values) Read(ReadOnlySpan<char> key)
    {
        List<string> names = [];
        List<string> values = [];
        while (!key.IsEmpty)
        {
            names.Add(Take(ref key));
            values.Add(Take(ref key));
        }

        return ([.. names], [.. values]);
    }

    private static int Append(string name, object? value, Span<char> into)
    {
        Span<char> number = stackalloc char[64];
        ReadOnlySpan<char> text = value switch
        {
            null => "",
            string given => given,
            bool flag => flag ? "true" : "false",
            ISpanFormattable other when other.TryFormat(number, out int length, default, CultureInfo.InvariantCulture)
                => number[..length],
            _ => Convert.ToString(value, CultureInfo.InvariantCulture),
        };
        int needed = name.Length + text.Length + 2;
        if (needed > into.Length)
        {
            return 0;
        }

        Put(name, into);
        Put(text, into[(name.Length + 1)..]);
        return needed;
    }

    private static void Put(ReadOnlySpan<char> text, Span<char> into)
    {
        into[0] = (char)text.Length;
        text.CopyTo(into[1..]);
    }

    private static string Take(ref ReadOnlySpan<char> key)
    {
        string text = key.Slice(1, key[0]).ToString();
        key = key[(text.Length + 1)..];
        return text;
    }

    [InlineArray(MaxLabels)]
    private struct Labels
    {
        private (string Name, object? Value) _first;
    }
}
