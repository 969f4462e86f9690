using System.Diagnostics;
using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>lockd finds the end of a process, with pidfds and without.</summary>
public sealed class ExitWatchTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_process_that_has_ended_or_lost_its_number_is_found(bool hasDescriptors)
    {
        Assert.True(ExitWatch.SpareDescriptors() > 0);
        using ExitWatch watch = new(hasDescriptors ? int.MaxValue : 0);
        using Process child = Process.Start("sleep", "60");
        ProcessIdentity own = ProcessIdentity.Of(Environment.ProcessId)!.Value;
        ProcessIdentity former = own with { StartTicks = own.StartTicks - 1 };
        ProcessIdentity killed = ProcessIdentity.Of(child.Id)!.Value;

        HashSet<ProcessIdentity> before = watch.FindEnded([own, former, killed]);
        child.Kill();
        child.WaitForExit();

        Assert.Equal(former, Assert.Single(before));
        Assert.Equal(killed, Assert.Single(watch.FindEnded([own, killed])));
    }
}
