using System.Diagnostics;
using System.Globalization;
using Cluster.Fencing.PlugIns.Protocol;
using Cluster.Fencing.Tests;

namespace Cluster.Fencing.PlugIns.Tests;

/// <summary>Plug-ins that break down or never end, and what of it others notice.</summary>
[Tier(Tier.Default)]
public sealed class PlugInEndTests
{
    [Fact]
    public async Task A_plug_in_that_ends_its_process_has_an_unknown_outcome_and_the_next_call_a_new_process()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        bench.Folder.Secret("key", "pl4nted\nin two l1nes");
        await using IFenceAgent good = bench.Unruly("good");
        await using IFenceAgent crashing = bench.Unruly("crash", secret: "file:key");
        FenceResult crashed = await PlugInBench.OffAsync(crashing);
        Assert.Equal((false, FenceFailure.TimedOut), (crashed.Succeeded, crashed.Failure));
        Assert.Contains("exited with code 134); the outcome is unknown", crashed.Detail, StringComparison.Ordinal);

        FenceResult after = await PlugInBench.OffAsync(good);
        Assert.True(after.Succeeded, after.Detail);
        Assert.Contains("with unknown outcome: unruly", bench.Told, StringComparison.Ordinal);
        Assert.Contains("unruly, and gives ***", bench.Told, StringComparison.Ordinal);
        Assert.Contains("*** away", bench.Told, StringComparison.Ordinal);
        Assert.DoesNotContain("pl4nted", bench.Told, StringComparison.Ordinal);
        Assert.DoesNotContain("l1nes", bench.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ends_in_a_row_make_a_pause_and_who_has_no_time_for_it_is_told_that_nothing_was_done()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent crashing = bench.Unruly("crash");
        for (int time = 0; time < 5; time++)
        {
            Assert.Equal(FenceFailure.TimedOut, (await PlugInBench.OffAsync(crashing)).Failure);
        }

        FenceResult hasty = await PlugInBench.OffAsync(crashing, TimeSpan.FromMilliseconds(50));
        Assert.Equal(FenceFailure.Device, hasty.Failure);
        Assert.Contains("has exited 5 times in a row; it restarts in ", hasty.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plug_in_that_obeys_is_cancelled_and_its_process_goes_on()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync(options => options with { Grace = ShortDeadline.Length });
        await using IFenceAgent agent = bench.Unruly("obey");
        using var cancellation = new CancellationTokenSource();
        Task<FenceResult> running = PlugInBench.OffAsync(agent, cancellation: cancellation.Token);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        FenceResult late = await PlugInBench.OffAsync(agent, TimeSpan.FromMilliseconds(10));
        Assert.Equal((FenceFailure.TimedOut, "The agent was cancelled past its deadline; the outcome is unknown."), (late.Failure, late.Detail));
        Assert.DoesNotContain("exited", bench.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_never_ends_is_ended_by_force_and_others_are_told_why_they_ended_with_it()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent hanging = bench.Unruly("hang", bench.Folder["hangs"]);
        await using IFenceAgent other = bench.Unruly("obey");
        Task<FenceResult> beside = PlugInBench.OffAsync(other);
        FenceResult ended = await PlugInBench.OffAsync(hanging, TimeSpan.FromMilliseconds(10));
        Assert.Equal(FenceFailure.TimedOut, ended.Failure);
        Assert.StartsWith("The agent 'unruly' ran past its deadline and ignored the cancellation, so its process was killed; the outcome is unknown.", ended.Detail, StringComparison.Ordinal);
        FenceResult others = await Eventually.Ends(beside, "the other action has an end");
        Assert.Equal(FenceFailure.TimedOut, others.Failure);
        Assert.Contains("it was killed because 'unruly' did not return); the outcome is unknown", others.Detail, StringComparison.Ordinal);
        Assert.Contains("is still running 1 s after its deadline", bench.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_that_can_t_be_ended_keeps_only_what_was_asked_of_it_waiting()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent lingering = bench.Unruly("linger", bench.Folder["lingers"]);
        await using IFenceAgent other = bench.Unruly("good");
        using var cancellation = new CancellationTokenSource();
        Task<FenceResult> stuck = PlugInBench.OffAsync(lingering, cancellation: cancellation.Token);
        await Eventually.Holds(() => File.Exists(bench.Folder["lingers"]) && File.ReadAllText(bench.Folder["lingers"]).EndsWith('\n'), "the pipes are held");
        using Process holder = Process.GetProcessById(int.Parse(await File.ReadAllTextAsync(bench.Folder["lingers"]), CultureInfo.InvariantCulture));
        try
        {
            await cancellation.CancelAsync();
            await Eventually.Holds(() => bench.Told.Contains("is still running 1 s after its deadline", StringComparison.Ordinal), "the process is killed");
            FenceResult after = await PlugInBench.OffAsync(other);
            Assert.True(after.Succeeded, after.Detail);
            Assert.Contains("has not exited within 3 s", bench.Told, StringComparison.Ordinal);
            Assert.False(stuck.IsCompleted);
        }
        finally
        {
            holder.Kill();
        }

        Assert.Equal(FenceFailure.TimedOut, (await Eventually.Ends(stuck, "what was asked has an end with the process")).Failure);
    }

    [Fact]
    public async Task A_question_that_never_ends_waits_for_the_actions_of_others()
    {
        var grace = TimeSpan.FromSeconds(2.5);
        await using PlugInBench bench = await PlugInBench.StartAsync(options => options with { Grace = grace });
        await using IFenceAgent hanging = bench.Unruly("hang", bench.Folder["hangs"]);
        await using IFenceAgent acting = bench.Unruly("obey");
        using var cancellation = new CancellationTokenSource();
        Task<FenceResult> action = PlugInBench.OffAsync(acting, cancellation: cancellation.Token);
        Task<FenceProbe> question = hanging.ProbeAsync(new ProbeRequest("n1", TimeSpan.FromMilliseconds(1)), CancellationToken.None);
        await Task.Delay((2 * grace) + TimeSpan.FromMilliseconds(500));
        Assert.False(action.IsCompleted || question.IsCompleted);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => action);
        Assert.Equal(FenceFailure.Device, (await Eventually.Ends(question, "the question is given up")).Failure);
    }

    [Fact]
    public async Task A_plug_in_that_never_makes_its_agent_holds_nobody_up_for_long()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync(options => options with { MakeLimit = TimeSpan.FromSeconds(2) });
        string message = Assert.Throws<FenceConfigurationException>(() => bench.Unruly("hang-when-made")).Message;
        Assert.Equal("The plug-in 'unruly' did not create an agent within 2 s. Report it to its author.", message);
        message = Assert.Throws<FenceConfigurationException>(() => bench.Unruly("good")).Message;
        Assert.Contains("is still creating an agent", message, StringComparison.Ordinal);

        // Its process is ended, and the next one makes agents.
        await Eventually.Holds(
            () =>
            {
                try
                {
                    return bench.Unruly("good") is not null;
                }
                catch (FenceConfigurationException)
                {
                    return false;
                }
            },
            "an agent is made");
    }

    [Fact]
    public async Task The_end_of_the_daemon_ends_the_process_and_all_that_plug_ins_started()
    {
        using var folder = new TemporaryFolder();
        PlugInFiles.Install(folder["plug-ins"], "unruly");
        using Process host = HostProgram.Start(new PlugInOptions("").Program, new KeyValuePair<string, string>("CLUSTER_FENCE_RUN", folder.Path));
        string file = folder["child"];
        var device = new FenceDevice("d", "unruly", ["n1"], new Dictionary<string, string> { ["does"] = "start", ["file"] = file });
        foreach (HostOrder order in new HostOrder[]
        {
            new LoadOrder(1, HostOrder.Version, folder["plug-ins"]),
            new MakeOrder(2, 1, "unruly", device),
            new ExecuteOrder(3, 1, new FenceRequest("n1", FenceAction.Off, TimeSpan.FromHours(1))),
        })
        {
            await host.StandardInput.BaseStream.WriteAsync(Frame.Of(order, PlugInJson.Default.HostOrder));
            if (order is not ExecuteOrder)
            {
                Assert.True(Frame.Read(host.StandardOutput.BaseStream, PlugInJson.Default.HostReply) is LoadedReply or DoneReply);
            }
        }

        await Eventually.Holds(() => File.Exists(file) && File.ReadAllText(file).Length > 0, "the plug-in has started a program");
        string child = $"/proc/{await File.ReadAllTextAsync(file)}";
        Assert.True(Directory.Exists(child));

        // As the system does for a daemon that was killed.
        host.StandardInput.BaseStream.Close();
        await Eventually.Ends(host.WaitForExitAsync(), "the process ends with its daemon");
        await Eventually.Holds(() => !Directory.Exists(child) || File.ReadAllText($"{child}/stat").Contains(") Z ", StringComparison.Ordinal), "the program has ended too");
    }
}
