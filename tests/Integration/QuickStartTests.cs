using System.Text.RegularExpressions;
using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests;

/// <summary>The quick start, as a user types it who has only the package.</summary>
[Tier(Tier.Shipped)]
public sealed class QuickStartTests(DebianPackage package)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);

    [Fact]
    public async Task The_commands_of_the_page_work_word_for_word()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        string file = await package.GetAsync();
        using TemporaryFolder folder = new();
        File.Copy(file, folder[Path.GetFileName(file)]);

        // What is left running when a command fails ends with the namespace.
        using NetworkNamespace machine = NetworkNamespace.Create("quick-start");
        string script = folder.Script("quick-start", $"""
            #!/bin/bash
            set -euo pipefail
            export USER=ada TMPDIR='{folder.Path}'
            cd "$TMPDIR"
            exec > output 2>&1
            {ManualPage.Script("docs/operating/quick-start.md")}
            """);

        ProcessResult result =
            await ProcessRunner.RunAsync("nsenter", [$"--net={machine.Path}", "timeout", "180", script], s_limit);

        string output = await File.ReadAllTextAsync(folder["output"], TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode}\n{output}");
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        string readiness = ManualBlock.In("text").First(block => block.Page == "docs/operating/quick-start.md").Code;
        Assert.All(readiness.Split('\n'), line => Assert.Contains(line, output, StringComparison.Ordinal));
        Match tokens = Regex.Match(output, @"(?s)n3 has token (\d+).*n1 has to wait.*n1 has token (\d+)");
        Assert.True(tokens.Success, output);
        ulong[] values = [.. tokens.Groups.Values.Skip(1).Select(group => group.Value).Select(ulong.Parse)];
        Assert.True(values[0] < values[1], output);
        Assert.Matches("n3.*observed.off", output);
    }
}
