using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Api.Cli;
using Cluster.Api.Cli.Commands;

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
            .. from block in ManualBlock.All
               from command in Arguments().Matches(block.Code.Replace("\\\n", "", StringComparison.Ordinal))
               select command.Groups[1].Value.Replace('\'', '"'),
        ];

        Assert.NotEmpty(examples);
        Assert.Empty(examples.SelectMany(example => root.Parse(example).Errors.Select(error => $"{example}: {error.Message}")));
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task Every_shell_example_is_valid_shell()
    {
        Assert.NotEmpty(ManualBlock.In("sh"));
        foreach (ManualBlock block in ManualBlock.In("sh"))
        {
            ProcessResult result = await ProcessRunner.RunAsync("bash", ["-n", "-c", block.Code], Eventually.Deadline);
            Assert.True(result is { ExitCode: 0, Error: "" }, $"{block}: {result.Error}");
        }
    }

    /// <summary>Up to a comment, a redirection or the next command.</summary>
    [GeneratedRegex(@"(?m)(?:^ *|until |do |ssh \S+ |&& )clusterctl (.*?)(?= +#| 2?>| \|| &&|;|$)")]
    private static partial Regex Arguments();
}
