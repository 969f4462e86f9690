using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Guests;

/// <summary>How <c>clusterctl demo --gfs2</c> hands over to the checkout's tool. No guest boots.</summary>
public sealed class GuestToolTests : IDisposable
{
    private const string ToolFolder = "tests/tools/Benchmarks/bin/Release/net11.0";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task The_tool_reports_missing_guests_as_clusterctl_reports_errors()
    {
        ProcessResult demo = await RunAsync(
            $"CLUSTER_CHECKOUT={RepositoryLayout.Root}", $"CLUSTER_GUESTS={_folder.Path}", ProgramPaths.Clusterctl, "--json");

        Assert.Equal(1, demo.ExitCode);
        Assert.Matches("^The demo can't start: .*(lacks the guests' tools|qemu-system-x86)", demo.Error);
        using JsonDocument problem = JsonDocument.Parse(demo.Output);
        Assert.Equal(demo.Error.Trim(), problem.RootElement.GetProperty("detail").GetString());
    }

    [Theory]
    [InlineData("checkout/artifacts/shipped", "CLUSTER_GUESTS", "elsewhere")]
    [InlineData("installed", "CLUSTER_GUESTS", "checkout/artifacts/guests")]
    [InlineData("installed", "CLUSTER_CHECKOUT", "checkout")]
    public async Task The_tool_takes_over_the_process_and_gets_the_shipped_programs(string programs, string name, string folder)
    {
        Directory.CreateDirectory(_folder[$"checkout/{ToolFolder}"]);
        await File.WriteAllTextAsync(_folder["checkout/Cluster.sln"], "", TestContext.Current.CancellationToken);
        _folder.Script($"checkout/{ToolFolder}/cluster-bench", "#!/bin/sh\necho $PPID $CLUSTER_PROGRAMS $*\nexit 7\n");

        ProcessResult demo = await RunAsync($"{name}={_folder[folder]}", Install(programs));

        Assert.Equal($"{Environment.ProcessId} {_folder[programs]} clusterctl demo --gfs2 --kernel 6.12\n", demo.Output);
        Assert.Equal(7, demo.ExitCode);
    }

    [Fact]
    public async Task Without_a_checkout_or_its_tool_the_error_has_the_remedy()
    {
        string clusterctl = Install("installed");

        ProcessResult outside = await RunAsync(clusterctl);
        ProcessResult unbuilt = await RunAsync($"CLUSTER_CHECKOUT={_folder.Path}", clusterctl);

        Assert.Equal((1, 1), (outside.ExitCode, unbuilt.ExitCode));
        Assert.Contains("--gfs2 needs a checkout", outside.Error, StringComparison.Ordinal);
        Assert.Contains("run 'dotnet build -c Release tests/tools/Benchmarks'", unbuilt.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private Task<ProcessResult> RunAsync(params string[] start) => ProcessRunner.RunAsync(
        "env",
        ["CLUSTER_CHECKOUT=", "CLUSTER_GUESTS=", $"TMPDIR={_folder.Path}", .. start, "demo", "--gfs2", "--kernel", "6.12"],
        TimeSpan.FromSeconds(60));

    private string Install(string folder)
    {
        string target = Directory.CreateDirectory(_folder[folder]).FullName;
        SystemCommand.Run("cp", ["-rT", Path.GetDirectoryName(ProgramPaths.Clusterctl)!, target]);
        return Path.Combine(target, "clusterctl");
    }
}
