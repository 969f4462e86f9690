using System.Diagnostics;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>The script for bash runs in a real bash, with the real program.</summary>
public sealed class CompletionTests
{
    [Theory]
    [InlineData("clusterctl sta", "status")]
    [InlineData("clusterctl quorum si", "simulate")]
    [InlineData("clusterctl status --js", "--json")]
    [InlineData("clusterctl --json sta", "status")]
    [InlineData("clusterctl drain n1 --end --wa", "--wait")]
    [InlineData("clusterctl completion ", "bash fish zsh")]
    [InlineData("clusterctl history --kind ", "action fence group history node service settings token")]
    [InlineData("clusterctl fence n", "n1 n2 n3")]
    [InlineData("clusterctl history --node n", "n1 n2 n3")]
    [InlineData("clusterctl --endpoint=http://127.0.0.1:1 fence n", "")]
    public async Task Bash_completes(string typed, string expected)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal("");
        Assert.Equal(0, await terminal.RunAsync("completion", "bash"));

        // What readline does: it gives the line, the place of the cursor and the words, and calls the function with the program's name.
        string script = $$"""
            {{terminal.Out}}
            COMP_LINE='{{typed}}'
            COMP_POINT=${#COMP_LINE}
            read -ra COMP_WORDS <<< "$COMP_LINE"
            [[ "$COMP_LINE" == *' ' ]] && COMP_WORDS+=('')
            COMP_CWORD=$(( ${#COMP_WORDS[@]} - 1 ))
            _clusterctl clusterctl
            printf '%s\n' "${COMPREPLY[@]}" | sort | xargs
            """;
        Assert.Equal(expected, (await BashAsync(script, api.Address.ToString())).Trim());
    }

    [Theory]
    [InlineData("zsh", "compdef _clusterctl clusterctl")]
    [InlineData("fish", "complete -c clusterctl")]
    public async Task There_are_scripts_for_other_shells(string shell, string expected)
    {
        var terminal = new Terminal("");
        Assert.Equal(0, await terminal.RunAsync("completion", shell));
        Assert.Contains(expected, terminal.Out, StringComparison.Ordinal);
    }

    private static async Task<string> BashAsync(string script, string endpoint)
    {
        var start = new ProcessStartInfo("bash", ["--norc", "-c", script]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["CLUSTER_ENDPOINT"] = endpoint;
        start.Environment["PATH"] = $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}";
        using Process bash = Process.Start(start)!;
        string output = await bash.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(60));
        string error = await bash.StandardError.ReadToEndAsync();
        await bash.WaitForExitAsync();
        Assert.Empty(error);
        return output;
    }
}
