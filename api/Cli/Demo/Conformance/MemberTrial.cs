using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary><c>clusterctl demo check-member</c>: runs a program through faults on the demo cluster.</summary>
internal static class MemberTrial
{
    public static async Task<int> RunAsync(MemberCheck check, TextWriter output, CancellationToken cancellation)
    {
        string folder = DemoFolder.Create("cluster-check-");
        int begun = 0;
        try
        {
            LocalCluster cluster =
                await LocalCluster.StartAsync(MemberRig.Options(folder, check), cancellation).ConfigureAwait(false);
            await using (cluster.ConfigureAwait(false))
            {
                output.WriteLine($"starting {cluster.Nodes.Count} nodes, each with the program; seed {check.Seed}");
                using ClusterApi api = new(cluster, cluster.Nodes);
                await ClusterForming.WaitAsync(cluster, api, [], cancellation).ConfigureAwait(false);
                await cluster.ProbeBmcsAsync(cancellation).ConfigureAwait(false);
                TimingValues timing = await api.GetTimingAsync(cancellation).ConfigureAwait(false);
                MemberRig rig = new(cluster, check, cancellation);
                TimeSpan lease = TimeSpan.FromMilliseconds(timing.LeaseMs.GetValueOrDefault());
                MemberFaults faults = new(rig, check, lease, cancellation);
                await faults.SettleAsync().ConfigureAwait(false);
                foreach (string fault in check.Faults)
                {
                    begun++;
                    await faults.StrikeAsync(fault).ConfigureAwait(false);
                    output.WriteLine($"passed: {fault}");
                }

                output.WriteLine($"Every duty was kept, in {rig.History.Steps} steps of work.");
            }
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            // A terminal's Ctrl-C also ends the BMCs under the command's hands, so that anything may fail then.
            Directory.Delete(folder, recursive: true);
            throw new OperationCanceledException(cancellation);
        }
        catch (Exception failure) when (failure is BrokenDutyException || DemoFailedException.Covers(failure))
        {
            string when = begun == 0 ? "At the start" : $"In the fault '{check.Faults[begun - 1]}'";
            string what = failure is BrokenDutyException ? "" : "the demo cluster failed, so there is no verdict: ";
            throw new CliException(
                ExitCode.Refused,
                $"{when}, {what}{failure.Message}.\n"
                + $"The history is {MemberRig.HistoryIn(folder)}, and each node's folder beside it has a program.log.\n"
                + $"Replay it with: {check.Replay(begun)}");
        }

        Directory.Delete(folder, recursive: true);
        return ExitCode.Ok;
    }
}
