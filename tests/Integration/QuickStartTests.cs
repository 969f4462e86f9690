using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>The quick start, as somebody types it who has just cloned the repository.</summary>
[Tier(Tier.Full)]
public sealed partial class QuickStartTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);
    private static readonly string[] s_programs = ["pg_createcluster", "prometheus", "promtool"];

    [Fact]
    public async Task The_commands_of_the_page_work_word_for_word()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "the page is for root");
        Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));
        string page = await File.ReadAllTextAsync(Path.Combine(RepositoryLayout.Root, "docs/operating/quick-start.md"), TestContext.Current.CancellationToken);
        using TemporaryFolder folder = new();

        // What is left running when a command fails ends with the script.
        string script = folder.Script("quick-start", $"""
            #!/bin/bash
            set -euo pipefail
            trap 'set +e; kill $(jobs -p) 2> /dev/null; pg_dropcluster 15 try --stop 2> /dev/null' EXIT
            cd '{RepositoryLayout.Root}'
            {string.Join('\n', Commands().Matches(page).Select(block => block.Groups[1].Value))}
            """);

        ProcessResult result = await ProcessRunner.RunAsync("timeout", ["420", script], s_limit);

        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode}\n{result.Output}\n{result.Error}");
        Assert.Contains("{} => 3 @", result.Output, StringComparison.Ordinal);
        Assert.Contains("node-fenced", result.Output, StringComparison.Ordinal);
    }

    [GeneratedRegex("^```sh\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Commands();
}
