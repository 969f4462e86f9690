using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Fencing;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Tests;

/// <summary>
/// Runs a test again in a process with its own mounts, network and process ids, so that the code under test can see and end only
/// what the test has made. Its files are in a private <c>/run</c>, and <c>enclosure.sh</c> has the functions for its scripts.
/// </summary>
internal static class Enclosure
{
    private const string Marker = "CLUSTER_TEST_ENCLOSED";

    private static readonly string s_script = Path.Combine(RepositoryLayout.Root, "tests/api/Supervision/Kernel/enclosure.sh");

    public static ResourcePrograms Local { get; } =
        new("/usr/lib/ocf", new SecretSource("/run"), name => name == "PATH" ? Environment.GetEnvironmentVariable(name) : null);

    public static async Task RunAsync(Func<Task> test)
    {
        if (Environment.GetEnvironmentVariable(Marker) is not null)
        {
            await test();
            return;
        }

        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        Assert.SkipUnless(File.Exists(Local.PathOf("Filesystem")), "resource-agents is not installed");
        string method = $"{TestContext.Current.TestClass!.TestClassName}.{TestContext.Current.TestMethod!.MethodName}";
        ProcessResult result = await ProcessRunner.RunAsync(
            "unshare",
            [
                "--mount", "--net", "--pid", "--kill-child", "--mount-proc", "env", $"{Marker}=1", "bash", s_script,
                $"enclose '{Path.Combine(AppContext.BaseDirectory, "Cluster.Api.Tests")}' -noColor -method {method}",
            ],
            TimeSpan.FromMinutes(4));

        Assert.True(
            result.ExitCode == 0
            && result.Output.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", StringComparison.Ordinal),
            result.Output + result.Error);
    }

    /// <summary>Fails if one of the commands does.</summary>
    public static string Shell(string commands) =>
        SystemCommand.Run("bash", [s_script, commands], timeout: Eventually.Deadline).Trim();

    /// <summary>A real agent, with parameters as <c>NAME=VALUE</c>. The last one of a name counts.</summary>
    public static ResourceOrder Agent(string type, params string[] parameters) => OrderFor(new ResourceSpec
    {
        Agent = $"ocf:heartbeat:{type}",
        Parameters = parameters.Select(each => each.Split('=', 2)).GroupBy(pair => pair[0], pair => pair[1])
            .ToDictionary(values => values.Key, values => values.Last()),
    });

    public static ResourceOrder OrderFor(ResourceSpec resource) =>
        new("web", resource with { Name = "it", StopTimeoutMs = 12_000 }, ResourceAction.Probe, 0);

    /// <summary>The agent must report the resource as stopped.</summary>
    /// <returns>The leftover.</returns>
    public static async Task<string?> ProbeAsync(ResourceOrder order) =>
        (await ExpectAsync(order, ResourceOutcome.NotRunning)).Leftover;

    /// <summary>A stop that must succeed, and the probe after it.</summary>
    public static async Task<string?> StopAsync(ResourceOrder order)
    {
        await ExpectAsync(order with { Action = ResourceAction.Stop }, ResourceOutcome.Success);
        return await ProbeAsync(order);
    }

    /// <summary>A stop that must use up its time.</summary>
    public static Task FailToStopAsync(ResourceOrder order) =>
        ExpectAsync(order with { Action = ResourceAction.Stop }, ResourceOutcome.TimedOut);

    public static async Task<ResourceResult> ExpectAsync(ResourceOrder order, ResourceOutcome outcome)
    {
        await using StreamWriter log = File.AppendText("/run/log");
        ResourceResult result = await new ResourceRunner(Local, "/run", TextWriter.Synchronized(log)).RunAsync(order);
        Assert.True(result.Outcome == outcome, $"{order.Action}: {result}");
        return result;
    }
}
