using Cluster.Client;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Runtime.Loop;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.SelfTests;

namespace Cluster.Runtime;

/// <content>Tests of what an idle node does not use, and so would not miss (L4).</content>
public sealed partial class NodeRuntime
{
    private static readonly TimeSpan s_machineTestInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pathTestInterval = TimeSpan.FromSeconds(10);

    private PathSurvey? _survey;
    private LockdPresence? _lockd;

    // Remembers across a reboot that this node runs a lockd.
    private string LockdMark => Path.Combine(_options.DataDirectory, "runs-lockd");

    /// <summary>Tests the disk, the paths to other nodes and the presence of lockd until the token is signalled.</summary>
    public void StartSelfTests(CancellationToken stop)
    {
        _survey = new PathSurvey(_options.Self, _ports.LosesLargePacketsAsync);
        _lockd = new LockdPresence(File.Exists(LockdMark), BootTime.Now);

        // A stop waits for neither: they may hang on the very fault that they look for.
        Task stopped = Task.WhenAny(_completion.Task, Task.Delay(Timeout.Infinite, stop));
        new Thread(() => TestMachine(stopped)) { IsBackground = true, Name = "cluster check" }.Start();
        new OwnedTasks(_logger).Own(TestPathsAsync(_survey, stop));
        if (RevertWatch.HasDriver)
        {
            new Thread(() => WatchReverts(RevertWatch.KernelLog, stopped)) { IsBackground = true, Name = "cluster revert" }
                .Start();
        }
    }

    /// <summary>Follows a kernel log until the task ends.</summary>
    internal void WatchReverts(string log, Task stopped)
    {
        if (RevertWatch.Run(log, () => Inbox.Post(new RevertedCall()), stopped) is { } problem)
        {
            RuntimeLog.RevertsUnseen(_logger, log, problem);
        }
    }

    private bool HasLostLockd() => _lockd is { } lockd && lockd.IsLost(
        Array.Find(_members.ProcessIds, process => BestEffort.ReadText($"/proc/{process}/comm")?.TrimEnd() == "lockd"),
        BootTime.Now);

    private void TestMachine(Task stopped)
    {
        using IdleDisk disk = new(_options.DataDirectory, () => _log.Syncs, isDone => Inbox.Post(new DiskTestedCall(isDone)));
        while (!stopped.Wait(s_machineTestInterval))
        {
            disk.Test();
            _ = HasLostLockd();
            try
            {
                if (_lockd is { IsExpected: true } && !File.Exists(LockdMark))
                {
                    File.WriteAllText(LockdMark, "");
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next round tries again.
            }
        }
    }

    private async Task TestPathsAsync(PathSurvey survey, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(s_pathTestInterval, stop).ConfigureAwait(false);
            CutProbe[] ports = await ReadAsync((node, _) => survey.PortsIn(node.State), stop).ConfigureAwait(false);
            await survey.RunRoundAsync(ports).ConfigureAwait(false);
        }
    }
}
