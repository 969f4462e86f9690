namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>What <c>demo check-member</c> was asked to do.</summary>
internal sealed record MemberCheck(string Group, string[] Command, string[] Faults, int Seed, bool NeedsRecovery)
{
    /// <summary>The command line that repeats the first faults, with the same choices and delays.</summary>
    public string Replay(int faults) =>
        $"clusterctl demo check-member --group {Quoted(Group)} --seed {Seed} "
        + $"--faults {string.Join(',', Faults.Take(Math.Max(1, faults)))}{(NeedsRecovery ? "" : " --no-recovery")} "
        + $"-- {string.Join(' ', Command.Select(Quoted))}";

    /// <summary>One word for a shell.</summary>
    public static string Quoted(string word) =>
        word.Length > 0 && word.All(each => char.IsAsciiLetterOrDigit(each) || "/._-:=".Contains(each, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
