using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Api.Cli;
using Cluster.Api.Cli.Commands;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

public sealed partial class ExampleTests
{
    [Fact]
    public void Every_clusterctl_command_in_a_code_block_parses()
    {
        var console = new CliConsole(TextWriter.Null, TextWriter.Null, TextReader.Null, false, false, 80, _ => null);
        RootCommand root = CommandLine.Build(new CommonOptions(), console);
        string[] examples =
        [
            .. from page in Directory.GetFiles(Path.Combine(RepositoryLayout.Root, "docs"), "*.md", SearchOption.AllDirectories)
               from block in CodeBlock().Matches(File.ReadAllText(page))
               from command in Arguments().Matches(block.Value.Replace("\\\n", "", StringComparison.Ordinal))
               select command.Groups[1].Value.Replace('\'', '"'),
        ];

        Assert.NotEmpty(examples);
        Assert.Empty(examples.SelectMany(example => root.Parse(example).Errors.Select(error => $"{example}: {error.Message}")));
    }

    [GeneratedRegex(@"(?ms)^ *```.*?^ *```")]
    private static partial Regex CodeBlock();

    /// <summary>Up to a comment, a redirection or the next command.</summary>
    [GeneratedRegex(@"(?m)(?:^ *|until |do )clusterctl (.*?)(?= +#| 2?>| \||;|$)")]
    private static partial Regex Arguments();
}
