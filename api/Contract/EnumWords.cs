using System.Text.Json;

namespace Cluster.Api.Contract;

/// <summary>
/// The words of the API's enums. A word of a later release gets a value that equals no known one, so that a client takes it for
/// nothing that it knows, and can still show it.
/// </summary>
public static class EnumWords
{
    private const int FirstUnknown = 1000;
    private const int MaxUnknown = 256;
    private const int MaxLength = 64;

    private static readonly List<string> s_unknown = ["unknown"];

    /// <summary>The value as JSON has it.</summary>
    public static string Of<TEnum>(TEnum value)
        where TEnum : struct, Enum
    {
        if (Enum.IsDefined(value))
        {
            return JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
        }

        lock (s_unknown)
        {
            return s_unknown.ElementAtOrDefault(Convert.ToInt32(value, null) - FirstUnknown) ?? value.ToString();
        }
    }

    internal static TEnum Parse<TEnum>(string word)
        where TEnum : struct, Enum
    {
        if (Known<TEnum>.ByWord.TryGetValue(word, out TEnum known))
        {
            return known;
        }

        lock (s_unknown)
        {
            // Screens put these words into markup.
            bool isPlain = word.Length <= MaxLength && word.All(each => char.IsAsciiLetterOrDigit(each) || each == '-');
            if (isPlain && s_unknown.Count < MaxUnknown && !s_unknown.Contains(word))
            {
                s_unknown.Add(word);
            }

            return (TEnum)Enum.ToObject(typeof(TEnum), FirstUnknown + Math.Max(0, s_unknown.IndexOf(word)));
        }
    }

    private static class Known<TEnum>
        where TEnum : struct, Enum
    {
        public static readonly Dictionary<string, TEnum> ByWord = Enum.GetValues<TEnum>().ToDictionary(Of);
    }
}
