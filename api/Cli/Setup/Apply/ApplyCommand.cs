using System.CommandLine;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Setup;

/// <summary><c>clusterctl device apply</c>.</summary>
internal sealed class ApplyCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string> _file = new("--file", "-f")
    {
        Description = "The fencing file (YAML), with all devices and the whole topology.",
        Required = true,
        HelpName = "FILE",
    };

    // Not a DryRunOption, which ends a command at its first write.
    private readonly Option<bool> _dry = new("--dry-run", "-n")
    {
        Description = "Change nothing; validate and show the difference.",
    };

    private readonly Option<bool> _prune = new("--prune")
    {
        Description = "Remove devices and topology entries that the file lacks. Without it, such a file is refused.",
    };

    private readonly Option<bool> _wait = new("--wait")
    {
        Description = "Wait for quorum first, and afterwards until probes show that the nodes can be fenced; else exit with 4.",
    };

    private readonly DurationOption _timeout = NodeOptions.Timeout();
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command("apply", "Make the cluster's fence devices and topology match a file.")
        {
            _file, _dry, _prune, _wait, _timeout, _who,
        };
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        FencingFile file = FencingFile.Read(result.GetRequiredValue(_file));
        string who = CommonOptions.Who(result, _who, console);
        (bool isDry, bool isJson) = (result.GetValue(_dry), result.GetValue(common.Json));
        using ApiClient api = common.Connect(result, console);
        ClusterWait? wait = result.GetValue(_wait)
            ? new(api, _timeout.Read(result), console.Error)
            : null;
        await (wait?.ForQuorumAsync(cancellation) ?? Task.CompletedTask).ConfigureAwait(false);

        ClusterFencing cluster = await ClusterFencing.ReadAsync(api, who, cancellation).ConfigureAwait(false);
        var check = new DeviceCheck(runsAgents: api.Endpoint.SocketPath is not null);
        FencingPlan plan = await FencingPlan.MakeAsync(file, cluster, check, cancellation).ConfigureAwait(false);
        List<FencingDifference> changes = FencingDifference.Between(cluster, plan.Wanted, file);
        if (!isJson)
        {
            Print(console.Out, changes.SelectMany(change => change.Lines()));
            Print(console.Error, plan.Warnings.Select(warning => $"warning: {warning}"));
        }

        // Left in place, a device would be part of its targets' levels, which would then differ from the file's.
        if (!result.GetValue(_prune) && FencingDifference.Removals(cluster.Layout, plan.Wanted) is { Length: > 0 } removals)
        {
            throw new CliException(
                ExitCode.Refused,
                Words.Safe(
                    $"The file lacks {string.Join(", ", removals)}. Nothing was changed. Complete the file, or add --prune."));
        }

        string outcome = plan.Steps.Count == 0 ? "The cluster already matches the file."
            : isDry ? "Nothing was changed (dry run)."
            : "Applied.";
        if (!isDry)
        {
            await WriteAsync(cluster, plan, cancellation).ConfigureAwait(false);
            outcome += await AwaitFencingAsync(wait, plan.Wanted, cancellation).ConfigureAwait(false);
        }

        Print(console.Out, [isJson ? Json(isDry, changes, plan) : outcome]);
        return ExitCode.Ok;
    }

    private static async Task WriteAsync(ClusterFencing cluster, FencingPlan plan, CancellationToken cancellation)
    {
        for (int done = 0; done < plan.Steps.Count; done++)
        {
            try
            {
                await cluster.WriteAsync(plan.Steps[done], cancellation).ConfigureAwait(false);
            }
            catch (Exception error) when (error is CliException or OperationCanceledException)
            {
                bool hasPins = plan.Steps.Take(done + 1).OfType<FencingStep.PutTopology>()
                    .Any(step => !ReferenceEquals(step.Entries, plan.Wanted.Topology));
                throw new CliException(
                    (error as CliException)?.Code ?? ExitCode.Refused,
                    $"{(error is CliException ? error.Message : "Interrupted.")}\n"
                    + $"{done} of {plan.Steps.Count} steps are done. No level is incomplete, but some may be disabled. "
                    + $"Run the command again{(hasPins ? " with --prune, which also removes its temporary entries" : "")}.");
            }
        }
    }

    private static async Task<string> AwaitFencingAsync(ClusterWait? wait, FencingLayout wanted, CancellationToken cancellation)
    {
        // A node can't fence itself.
        bool lists = wanted.Devices.Values.Any(device => device.Targets!.ListedByDevice);
        string[] targets =
            [.. wanted.Nodes.Where(node => wanted.Labels.Count > 1 && (lists || wanted.LevelsOf(node).Length > 0))];
        if (wait is null || targets.Length == 0)
        {
            return "";
        }

        await wait.ForFencingAsync(targets, cancellation).ConfigureAwait(false);
        return await wait.ObstacleAsync(cancellation).ConfigureAwait(false) is { } obstacle
            ? $" The fence devices work, but {obstacle}."
            : " Every running node with a device can be fenced.";
    }

    private static string Json(bool isDry, List<FencingDifference> changes, FencingPlan plan) => new JsonObject
    {
        ["dryRun"] = isDry,
        ["changes"] = new JsonArray([.. changes.Select(change => change.Json())]),
        ["warnings"] = SetupOutput.Json(plan.Warnings),
    }.ToJsonString();

    private static void Print(TextWriter writer, IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            writer.WriteLine(Words.Safe(line));
        }
    }
}
