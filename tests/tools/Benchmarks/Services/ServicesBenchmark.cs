using System.Globalization;
using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Detection;
using Cluster.Benchmarks.Report;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Services;

/// <summary><c>cluster-bench services</c>: one cluster after the other, each alone on the machine.</summary>
internal static class ServicesBenchmark
{
    private const string Agent = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2";

    private static readonly (string Fault, string Rival, double Factor)[] s_targets =
    [
        (ServicesOptions.PowerOff, ServicesOptions.Theirs, 5),
        (ServicesOptions.Hang, ServicesOptions.Theirs, 1.5),
        (ServicesOptions.PowerOff, ServicesOptions.Keepalived, 1),
        (ServicesOptions.Cable, ServicesOptions.Keepalived, 1),
    ];

    /// <summary>Out and in, they take a minute. Some are too short for VRRP's timeout, and some are not.</summary>
    private static readonly int[] s_flapSeconds = [1, 5, 2, 6, 1, 5, 4, 6];

    private static readonly string[] s_method =
    [
        "each round has a new cluster of three nodes in network namespaces, with IPaddr2, and an ipmi_sim for each node",
        "a time runs from just before the fault to the first answer from another node, by one clock of this machine; "
            + "the client asks every 10 ms, with ordinary ARP",
        "power-off: the link goes down and all processes die; hang: they are frozen, and the bridge drops the node's frames",
        "cluster: the profile lan with its default tolerance, TLS, and the native IPMI agent",
        "pacemaker: the defaults of pcs, and fence_ipmilan, whose default power_wait of 2 s follows each switch of the power",
        "both fence by a reboot; the simulated BMC switches at once, and the node stays silent afterwards",
        "keepalived: VRRP on the clients' network, with the priorities 150, 100 and 50; it fences nothing",
        "cable, flapping: the holder's link to the clients loses its carrier, and our daemons have a network of their own",
    ];

    /// <summary>Why nothing can be measured here; null if it can.</summary>
    private static string? Missing => NamespaceNetwork.Missing
        ?? (IpmiSimProcess.Installed && File.Exists(Agent) ? null : "install the packages openipmi and resource-agents");

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(ServicesOptions options)
    {
        bool withPacemaker = options.Systems.Contains(ServicesOptions.Theirs);
        string? pacemaker = withPacemaker ? PacemakerRig.InstalledVersion() : null;
        bool withKeepalived = options.Systems.Contains(ServicesOptions.Keepalived);
        string? keepalived = withKeepalived ? KeepalivedRig.InstalledVersion() : null;
        string? missing = withPacemaker && pacemaker is null
            ? "install the packages pacemaker, pacemaker-cli-utils, corosync, fence-agents and ipmitool, or use --only cluster"
            : withKeepalived && keepalived is null ? "install the package keepalived, or use --only cluster"
            : Missing;
        if (missing is not null)
        {
            Console.Error.WriteLine($"cluster-bench: {missing}");
            return 1;
        }

        ServicesReport report = new()
        {
            Machine = MachineFacts.Read(Path.GetTempPath(), etcd: null, options.Quick),
            Corosync = withPacemaker ? await CorosyncRig.VersionAsync() : null,
            Pacemaker = pacemaker,
            Keepalived = keepalived,
        };
        report.Method.AddRange(s_method);
        Console.Write(DetectionText.Head(report.Machine, withPacemaker ? $"{report.Corosync}, {pacemaker}" : null));
        if (options.Faults.Length > 0)
        {
            Console.WriteLine("system     fault      median ms   worst ms   each, with the failed node's role");
        }

        foreach (string fault in options.Faults)
        {
            foreach (string system in options.SystemsFor(fault))
            {
                ServicesRow row = await MeasureAsync(system, fault, options.Rounds);
                report.Failovers.Add(row);
                string each = string.Join(", ", row.Rounds.Select(round => Inv($"{round.Ms:0} ({round.Holder})")));
                Console.WriteLine(Inv($"{system,-10} {fault,-9} {row.MedianMs,10:0} {row.WorstMs,10:0}   {each}"));
            }
        }

        bool isSound = options.Faults.Length == 0 || Judge(report);
        isSound &= await FlapAsync(options, report);
        isSound &= options.Disturbances.Length == 0 || await DisturbAsync(options, report);
        Console.Write(DetectionText.Tail(report.Verdicts, report.Method));
        if (options.JsonFile is { } file)
        {
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, ServicesJson.Default.ServicesReport));
        }

        return isSound ? 0 : 1;
    }

    private static ServiceRig NewRig(string system) => system switch
    {
        ServicesOptions.Ours => new SupervisorRig(CancellationToken.None),
        ServicesOptions.Keepalived => new KeepalivedRig(CancellationToken.None),
        _ => new PacemakerRig(CancellationToken.None),
    };

    /// <returns>Whether every machine kept its power.</returns>
    private static async Task<bool> FlapAsync(ServicesOptions options, ServicesReport report)
    {
        foreach (string system in options.FlappingSystems)
        {
            await using ServiceRig rig = NewRig(system);
            FlappingRow row = await rig.FlapAsync(system, options.Quick ? s_flapSeconds[..4] : s_flapSeconds);
            report.Flapping.Add(row);
            Console.WriteLine(Inv($"{system,-10} flapping   moves: {row.Moves}, power-offs: {row.PowerOffs}"));
            if (system == ServicesOptions.Ours)
            {
                report.Verdicts.Add(new Verdict("a flapping cable -> moves", "<= 1", Inv($"{row.Moves}"), row.Moves <= 1));
            }
        }

        return report.Flapping.TrueForAll(each => each.PowerOffs == 0);
    }

    /// <returns>Whether our service ran again after each disturbance.</returns>
    private static async Task<bool> DisturbAsync(ServicesOptions options, ServicesReport report)
    {
        report.Method.Add("disturbances: in place of IPaddr2, both run one agent that writes to a disk, with the same timeouts");
        Console.WriteLine("system    disturbance    power-offs   s without the service");
        foreach (string disturbance in options.Disturbances)
        {
            foreach (string system in options.SystemsFor(disturbance))
            {
                await using ServiceRig rig = NewRig(system);
                DisturbedRow row = await rig.DisturbAsync(system, disturbance, checkTimeout: options.Quick ? 2 : 4);
                report.Disturbances.Add(row);
                string note = row.Recovered ? "" : $"   it stayed down; logs are in {rig.Folder}";
                Console.WriteLine(Inv($"{system,-9} {disturbance,-14} {row.PowerOffs,10} {row.DownSeconds,23:0.0}{note}"));
            }

            if (report.Disturbances.FindAll(each => each.Disturbance == disturbance) is [var ours, var theirs])
            {
                report.Verdicts.Add(new Verdict(
                    $"{disturbance} -> machines powered off",
                    "no more than with Pacemaker",
                    Inv($"{ours.PowerOffs} and {theirs.PowerOffs}"),
                    ours.PowerOffs <= theirs.PowerOffs));
            }
        }

        return report.Disturbances.TrueForAll(each => each.Recovered || each.System != ServicesOptions.Ours);
    }

    private static async Task<ServicesRow> MeasureAsync(string system, string fault, int count)
    {
        List<FailoverRound> rounds = [];
        for (int round = 0; round < count; round++)
        {
            await using ServiceRig rig = NewRig(system);
            rounds.Add(await rig.MeasureAsync(fault, onLeader: round % 2 == 1));
            if (rig.KeepsFolder)
            {
                Console.Error.WriteLine($"cluster-bench: a check failed for {system} after a {fault}; logs are in {rig.Folder}");
            }
        }

        return new ServicesRow(system, fault, rounds);
    }

    /// <returns>Whether every round passed its checks.</returns>
    private static bool Judge(ServicesReport report)
    {
        foreach ((string fault, string rival, double factor) in s_targets)
        {
            double? MedianOf(string system) => report.Failovers.Find(row => row.System == system && row.Fault == fault)?.MedianMs;
            if (MedianOf(ServicesOptions.Ours) is { } ours && MedianOf(rival) is { } theirs)
            {
                report.Verdicts.Add(new Verdict(
                    $"{fault} -> the address answers again",
                    Inv($">= {factor} x sooner than with {rival}"),
                    Inv($"{theirs / ours:0.00} x, medians {ours:0} and {theirs:0} ms"),
                    theirs >= factor * ours));
            }
        }

        // keepalived promises none of this.
        ILookup<bool, FailoverRound> byCable = report.Failovers.Where(row => row.System != ServicesOptions.Keepalived)
            .SelectMany(row => row.Rounds, (row, round) => (row.Fault, Round: round))
            .ToLookup(each => each.Fault == ServicesOptions.Cable, each => each.Round);
        int twice = byCable.Sum(rounds => rounds.Count(round => !round.Exclusive));
        int unfenced = byCable[false].Count(round => !round.Fenced);
        int needless = byCable[true].Count(round => round.Fenced);
        if (byCable.Contains(true))
        {
            report.Verdicts.Add(new Verdict("rounds in which a cable caused a fence", "0", Inv($"{needless}"), needless == 0));
        }

        report.Verdicts.Add(new Verdict("rounds in which two nodes answered", "0", Inv($"{twice}"), twice == 0));
        report.Verdicts.Add(new Verdict("rounds in which it moved before the fence", "0", Inv($"{unfenced}"), unfenced == 0));
        return twice + unfenced + needless == 0;
    }

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
