using System.CommandLine;
using System.Net;

namespace Cluster.Api.Cli.Demo.Workload;

/// <summary>
/// <c>clusterctl demo workload</c>: the job on one node. It exits with 3 when its locks are lost, and the node's boot script
/// starts it again.
/// </summary>
internal static class WorkloadCommand
{
    public static Command Build()
    {
        Option<string> node = Required<string>("--node", "The node's name.");
        Option<int> nodes = Required<int>("--nodes", "The number of nodes.");
        Option<string> membership = Required<string>("--membership-socket", "The daemon's member socket.");
        Option<string> lockd = Required<string>("--lockd-socket", "lockd's client socket.");
        Option<string> listen = Required<string>("--listen", "Where the other in-process managers reach this one.");
        Option<string> shared = Required<string>("--shared", "The folder that stands for the shared disk.");
        Option<string> journal = Required<string>("--journal", "The file in which it records its work.");
        Option<string> stopFile = Required<string>("--stop-file", "Stop gracefully once this file exists.");
        Option<int> workers = new("--workers") { DefaultValueFactory = _ => 2, Description = "Loops for each manager." };
        Option<int> counters = new("--counters") { DefaultValueFactory = _ => 4, Description = "Counters for each manager." };
        DurationOption pauseMs = new("--pause-ms")
        {
            Description = "Pause after an increment.",
            HelpName = "MS",
            DefaultValueFactory = _ => 10,
            Unit = DurationText.Millisecond,
        };
        Command command = new("workload", "Take locks through both managers and increment shared counters.")
        {
            node, nodes, membership, lockd, listen, shared, journal, workers, counters, pauseMs, stopFile,
        };
        command.Hidden = true;
        command.SetAction(async (arguments, cancellation) =>
        {
            try
            {
                WorkloadSettings settings = new(
                    arguments.GetRequiredValue(node),
                    arguments.GetRequiredValue(nodes),
                    arguments.GetRequiredValue(membership),
                    arguments.GetRequiredValue(lockd),
                    IPEndPoint.Parse(arguments.GetRequiredValue(listen)),
                    arguments.GetRequiredValue(shared),
                    arguments.GetRequiredValue(journal),
                    arguments.GetValue(workers),
                    arguments.GetValue(counters),
                    pauseMs.Read(arguments),
                    arguments.GetRequiredValue(stopFile));
                return await Job.RunAsync(settings, cancellation).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                Console.Error.WriteLine($"the workload failed: {failure.Message}");
                return ExitCode.Refused;
            }
        });
        return command;
    }

    private static Option<T> Required<T>(string name, string description) =>
        new(name) { Required = true, Description = description };
}
