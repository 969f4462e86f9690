using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>
/// The <c>console</c> blocks of a page, each a command and its output. Runs them in order, and compares the output with the
/// page's. <c>CLUSTER_GOLDEN=write</c> writes it to the page instead.
/// </summary>
internal sealed partial class ManualTranscript(ManualCluster cluster, string page)
{
    private const string Fence = "```console\n";

    private readonly ManualBlock[] _blocks = [.. ManualBlock.In("console").Where(block => block.Page == page)];
    private int _next;

    public bool IsDone => _next == _blocks.Length;

    /// <summary>Runs the next block in a terminal on n1.</summary>
    /// <param name="until">The command is repeated until its output has this pattern. Without one it runs once.</param>
    public async Task NextAsync(string? until = null)
    {
        ManualBlock block = _blocks[_next++];
        string[] parts = block.Code.Split('\n', 2);
        string command = parts[0]["$ ".Length..];
        string output = await cluster.ShowAsync($$"""
            cat > typed <<'END'
            {{command}}
            END
            typed() { SHELL=/bin/bash TERM=dumb NO_COLOR=1 script -qec 'stty cols 130; . ./typed' /dev/null < /dev/null; }
            {{(until is null ? "typed" : $"await shows '{until}' typed; cat $MACHINE/awaited")}}
            """);
        output = string.Join('\n', output.Split('\n').Select(line => line.TrimEnd())).TrimEnd() + '\n';
        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            string path = Path.Combine(RepositoryLayout.Root, page);
            string[] pieces = (await File.ReadAllTextAsync(path)).Split(Fence);
            pieces[_next] = $"{parts[0]}\n{output}{pieces[_next][pieces[_next].IndexOf("```", StringComparison.Ordinal)..]}";
            await File.WriteAllTextAsync(path, string.Join(Fence, pieces));
            return;
        }

        (HashSet<string> shown, HashSet<string> printed) = (WordsOf(parts[1]), WordsOf(output));
        Assert.True(
            shown.SetEquals(printed),
            $"{block} differs from what the command prints: rewrite it with CLUSTER_GOLDEN=write\n{output}\n"
            + $"only on the page: {string.Join(' ', shown.Except(printed))}\n"
            + $"only in the output: {string.Join(' ', printed.Except(shown))}");
    }

    /// <summary>
    /// Numbers, line breaks and the order of nodes differ between runs, so only the words are compared. Those that are left out
    /// depend on a duration's size, or on which node leads.
    /// </summary>
    private static HashSet<string> WordsOf(string output) =>
        [.. Word().Matches(output).Select(word => word.Value).Except(["ms", "s", "min", "via", "for"])];

    [GeneratedRegex(@"(?<![\w-])[A-Za-z]+(-[A-Za-z]+)*(?![\w-])")]
    private static partial Regex Word();
}
