using System.Diagnostics;
using Cluster.Client.Processes;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class HangProbeTests
{
    [Fact]
    public async Task The_probe_needs_no_other_option_and_kills_only_the_process_that_is_marked()
    {
        using TemporaryFolder folder = new();
        string socket = folder["members.sock"];
        await File.WriteAllTextAsync(socket, "");
        using Process hung = Process.Start("sleep", "60");
        ProcessIdentity identity = ProcessIdentity.Of(hung.Id)!.Value;
        Task<int> ProbeAsync() => Server.Program.Command().Parse(["--end-hung", socket]).InvokeAsync();

        new HungMarks(socket).Set(identity with { StartTicks = identity.StartTicks - 1 });
        Assert.Equal(0, await ProbeAsync());

        string mark = $"{socket}.hung-{identity.Id}-{identity.StartTicks}";
        File.CreateSymbolicLink(mark, socket);
        Assert.Equal(0, await ProbeAsync());

        new HungMarks(socket).Set(identity);
        File.SetLastWriteTimeUtc(mark, DateTime.UtcNow.AddMinutes(-1));
        Assert.Equal(0, await ProbeAsync());
        Assert.False(identity.HasEnded());

        new HungMarks(socket).Set(identity);
        Assert.Equal(1, await ProbeAsync());
        await Eventually.Ends(hung.WaitForExitAsync(), "the exit");
        Assert.Equal(0, await ProbeAsync());
    }
}
