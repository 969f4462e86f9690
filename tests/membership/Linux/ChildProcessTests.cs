namespace Cluster.Linux.Tests;

public sealed class ChildProcessTests
{
    private static readonly string s_moreThanAPipeHolds = new('ü', 1 << 20);

    [Fact]
    public async Task Output_is_read_while_the_input_is_written() =>
        Assert.Equal((3, s_moreThanAPipeHolds, "done\n"), await RunAsync("cat; echo done >&2; exit 3", Eventually.Deadline));

    [Fact]
    public async Task A_program_need_not_read_its_input() =>
        Assert.Equal((4, "", ""), await RunAsync("exit 4", Eventually.Deadline));

    [Fact]
    public async Task The_timeout_holds_while_the_input_is_blocked() =>
        Assert.Null(await Eventually.Ends(RunAsync("exec sleep 200", TimeSpan.FromMilliseconds(50)), "the run times out"));

    [Fact]
    public async Task A_descendant_with_the_pipes_does_not_hide_the_exit_and_is_killed_with_the_group()
    {
        using var child = ChildProcess.StartIsolated("/bin/sh", ["-c", "trap '' TERM; /bin/sleep 200 & pwd"], []);

        Assert.True(await Eventually.Ends(child.ExitsWithinAsync(Timeout.InfiniteTimeSpan, default), "the shell exits"));
        await child.TerminateAsync(Eventually.Deadline);

        Assert.Equal("/\n", await Eventually.Ends(child.Output.ReadToEndAsync(), "the descendant is killed"));
    }

    private static Task<(int, string, string)?> RunAsync(string script, TimeSpan timeout) =>
        ChildProcess.RunAsync(new("/bin/sh", ["-c", script]), s_moreThanAPipeHolds, timeout, killTree: true);
}
