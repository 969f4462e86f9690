using System.Diagnostics;
using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Detection;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Fencing;

/// <summary><c>cluster-bench fencing</c>: every tool against the same BMC, one action after the other, in turns.</summary>
internal static class FencingBenchmark
{
    private const string Password = "s3cret";
    private const int SlowToolShare = 5;

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(FencingOptions options)
    {
        if (!IpmiSimProcess.Installed)
        {
            Console.Error.WriteLine($"cluster-bench: {Programs.Missing("ipmi_sim")}: install the package openipmi");
            return 1;
        }

        using CancellationTokenSource stop = new();
        Console.CancelKeyPress += (_, press) =>
        {
            press.Cancel = true;
            stop.Cancel();
        };
        using TemporaryFolder folder = new();
        folder.Secret("password", Password);
        try
        {
            FencingReport report = new() { Machine = MachineFacts.Read(folder.Path, etcd: null, options.Quick) };
            report.Method.AddRange(Method());
            Console.Write(FencingText.Head(report));
            await AloneAsync(options, folder, report, stop.Token);
            await BmcAloneAsync(options, folder, report, stop.Token);
            await AtOnceAsync(options, folder, report, stop.Token);
            FencingTargets.Judge(report);
            Console.Write(DetectionText.Tail(report.Verdicts, report.Method));
            if (options.JsonFile is { } file)
            {
                await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, FencingJson.Default.FencingReport), stop.Token);
            }

            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 1;
        }
    }

    private static async Task AloneAsync(FencingOptions options, TemporaryFolder folder, FencingReport report, CancellationToken cancellation)
    {
        await using IpmiSimProcess bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions { Password = Password });
        await using NativeTool native = new(bmc.Port, folder.Path);
        List<IPowerTool> tools = [native];
        tools.AddRange(Programs.Installed("ipmitool") ? [new IpmitoolTool(bmc.Port, folder["password"])] : []);
        tools.AddRange(Programs.Installed("fence_ipmilan", "ipmitool") ? [new FenceIpmilanTool(bmc.Port, Password)] : []);
        Dictionary<string, (List<double> Status, List<double> Off)> times = tools.ToDictionary(tool => tool.Name, _ => (new List<double>(), new List<double>()));

        // The first round of each is not counted: code is compiled and pages are read then.
        for (int round = -1; round < options.Rounds; round++)
        {
            foreach (IPowerTool tool in tools.Where(tool => tool is not FenceIpmilanTool || round % SlowToolShare == 0 || round < 0))
            {
                await native.OnAsync(cancellation);
                double status = await MsAsync(() => tool.StatusAsync(cancellation));
                double off = await MsAsync(() => tool.OffAsync(cancellation));
                if (bmc.PowerIsOn)
                {
                    throw new InvalidOperationException($"{tool.Name} reported that the power is off, and it is on");
                }

                if (round >= 0)
                {
                    times[tool.Name].Status.Add(status);
                    times[tool.Name].Off.Add(off);
                }
            }
        }

        foreach ((string action, Func<string, List<double>> of) in
            new (string, Func<string, List<double>>)[] { ("status", name => times[name].Status), ("off", name => times[name].Off) })
        {
            foreach (IPowerTool tool in tools)
            {
                report.Fencing.Add(new FencingRow(tool.Name, action, 1, Rounded(of(tool.Name))));
                Console.Write(FencingText.Row(report.Fencing[^1]));
            }
        }
    }

    /// <summary>What of the native plug-in's time is the BMC's own, measured in the same run because it changes with the load of the machine.</summary>
    private static async Task BmcAloneAsync(FencingOptions options, TemporaryFolder folder, FencingReport report, CancellationToken cancellation)
    {
        await using IpmiSimProcess bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions { Password = Password });
        using AnswerClock clock = new(bmc.Port);
        await using NativeTool native = new(clock.Port, folder.Path);
        List<double> status = [];
        List<double> off = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            await native.OnAsync(cancellation);
            clock.TakeMs();
            await native.StatusAsync(cancellation);
            status.Add(clock.TakeMs());
            await native.OffAsync(cancellation);
            off.Add(clock.TakeMs());
        }

        foreach ((string action, List<double> ms) in new[] { ("status", status), ("off", off) })
        {
            report.Fencing.Add(new FencingRow("ipmi_sim alone", action, 1, Rounded(ms)));
            Console.Write(FencingText.Row(report.Fencing[^1]));
        }
    }

    private static async Task AtOnceAsync(FencingOptions options, TemporaryFolder folder, FencingReport report, CancellationToken cancellation)
    {
        List<IpmiSimProcess> bmcs = [];
        List<NativeTool> tools = [];
        try
        {
            for (int target = 0; target < options.Targets; target++)
            {
                bmcs.Add(await IpmiSimProcess.StartAsync(new IpmiSimOptions { Password = Password }));
                tools.Add(new NativeTool(bmcs[^1].Port, folder.Path));
            }

            List<double> ms = [];
            for (int round = -1; round < options.Rounds; round++)
            {
                await Task.WhenAll(tools.Select(tool => tool.OnAsync(cancellation)));
                double off = await MsAsync(() => Task.WhenAll(tools.Select(tool => tool.OffAsync(cancellation))));
                if (bmcs.Any(bmc => bmc.PowerIsOn))
                {
                    throw new InvalidOperationException("a target was reported as off, and it is on");
                }

                ms.AddRange(round >= 0 ? [off] : []);
            }

            report.Fencing.Add(new FencingRow("native", FencingTargets.AtOnce, options.Targets, Rounded(ms)));
            Console.Write(FencingText.Row(report.Fencing[^1]));
        }
        finally
        {
            foreach (NativeTool tool in tools)
            {
                await tool.DisposeAsync();
            }

            foreach (IpmiSimProcess bmc in bmcs)
            {
                await bmc.DisposeAsync();
            }
        }
    }

    private static async Task<double> MsAsync(Func<Task> action)
    {
        long started = Stopwatch.GetTimestamp();
        await action();
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    private static List<double> Rounded(List<double> ms) => ms.ConvertAll(value => Math.Round(value, 2));

    private static IEnumerable<string> Method()
    {
        yield return "one ipmi_sim (cipher suite 3 for all tools) on loopback, its power switch a line for a shell that it starts for each look and each order; the tools take turns, so that all of them meet the same load of the machine";
        yield return "native: the plug-in of the daemon, a session for each action (set-up, privilege, command, close); off is read, ordered and read back until it is off";
        yield return "ipmi_sim alone: what it takes by itself to answer the native plug-in's packets in one action; no tool that asks as much can be faster";
        yield return "ipmitool: one process for each command; off is 'power off' and then 'power status' until it reports off";
        yield return "fence_ipmilan: one process for each action, its defaults, which wait two seconds after an order; a fifth of the rounds";
        yield return "several targets at once: a BMC of its own for each; from the first order to the last observed off";
    }
}
