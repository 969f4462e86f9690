using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Output;

/// <summary>Values as people read them.</summary>
internal static class Words
{
    public static string Of<TEnum>(TEnum value)
        where TEnum : struct, Enum => EnumWords.Of(value);

    public static string Of(FenceHoldDocument held) => held.KubeletAnswers == true ? "kubelet" : held.Kind ?? Of(held.Cause);

    public static string Attempt(FenceAttemptDocument attempt)
    {
        string what = $"attempt {attempt.Number}: {Of(attempt.Action)} by {attempt.Device ?? "its devices"} from {attempt.Executor}";
        return Safe(attempt.State switch
        {
            FenceAttemptState.Running => $"{what}: running",
            FenceAttemptState.Succeeded => $"{what}: done in {attempt.TookMs} ms: {attempt.Detail}",
            _ => $"{what}: failed ({attempt.Failure}): {attempt.Detail}",
        });
    }

    /// <summary>The names of the groups that a node's lock managers are in.</summary>
    public static string[] GroupsOn(string node, IEnumerable<GroupDocument> groups) =>
        [.. groups.Where(group => group.Members.Any(member => member.Node == node)).Select(group => group.Name)];

    /// <summary>Lines one below the other, each without control characters.</summary>
    public static string Lines(params IEnumerable<string> lines) => string.Join(Environment.NewLine, lines.Select(Safe));

    /// <summary>Without control characters: what others wrote must not steer this terminal.</summary>
    public static string Safe(string text) =>
        text.Any(Steers) ? new string([.. text.Select(each => Steers(each) ? '?' : each)]) : text;

    /// <summary>Whether a character steers a terminal, breaks the line, or reverses the text that follows.</summary>
    public static bool Steers(char letter) =>
        char.IsControl(letter) || letter is (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069');
}
