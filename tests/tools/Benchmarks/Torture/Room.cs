using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Matrix;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Torture;

/// <summary>The machines of one round, with their network, their BMCs and their journal.</summary>
internal sealed class Room : IAsyncDisposable
{
    private const int ArbiterId = 3;

    // Making a network removes the leftovers of dead runs, which two rounds must not do at once.
    private static readonly Lock s_networks = new();

    private readonly Lock _story = new();
    private readonly Journal _journal = new();
    private readonly LocalCluster _cluster;
    private readonly HttpClient _http;
    private readonly StreamReader _lines;
    private string _partialLine = "";
    private string _said = "";

    private Room(RoundPlan plan, NamespaceNetwork network, LocalCluster cluster)
    {
        Plan = plan;
        Network = network;
        _cluster = cluster;
        _http = cluster.NewSocketClient(TimeSpan.FromSeconds(3));
        _lines = new StreamReader(new FileStream(JournalPath, FileMode.OpenOrCreate, FileAccess.Read, FileShare.ReadWrite));
        Machines =
        [
            .. cluster.Nodes.Select(node =>
                new Machine(node) { IsArbiter = node.Id == cluster.Options.Arbiter, IsMember = cluster.Founders.Contains(node) }),
        ];
    }

    public RoundPlan Plan { get; }

    public NamespaceNetwork Network { get; }

    /// <summary>The last one is a spare if the work adds a node.</summary>
    public IReadOnlyList<Machine> Machines { get; }

    public IEnumerable<Machine> Members => Machines.Where(machine => machine.IsMember);

    public string Folder => _cluster.Options.Folder;

    private string JournalPath => Path.Combine(_cluster.SharedFolder, "journal");

    /// <summary>Switches the initial members on, with the programs of a folder.</summary>
    public static async Task<Room> StartAsync(RoundPlan plan, string folder, string programs)
    {
        Cell cell = plan.Cell;
        int count = cell.Machines + (cell.Work is Work.AddNode or Work.ReplaceNode ? 1 : 0);
        int? arbiter = cell.Shape == Shape.TwoAndArbiter ? ArbiterId : null;
        NamespaceNetwork network;
        lock (s_networks)
        {
            network = NamespaceNetwork.Create(count);
        }

        try
        {
            LocalClusterOptions options = new()
            {
                Folder = folder,
                Network = network,
                NodeCount = count,
                FounderCount = cell.Machines,
                Arbiter = arbiter,
                Engine = plan.Engine,
                WithFenceDevices = false,
                BmcTrouble = plan.HasSlowDevices ? BmcTrouble.Sluggish : BmcTrouble.None,
                MoreConfiguration = "log: { segmentKib: 1024 }\n"
                    + (cell.Shape == Shape.Two ? "quorum: { twoNode: true }\n" : ""),
                Boot = node => Prepare(new Machine(node) { IsArbiter = node.Id == arbiter }, plan, programs),
            };
            return new Room(plan, network, await LocalCluster.StartAsync(options, CancellationToken.None));
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    /// <summary>Whether a condition came true in time.</summary>
    public static async Task<bool> WithinAsync(int seconds, Func<Task<bool>> condition)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed.TotalSeconds > seconds)
            {
                return false;
            }

            await Task.Delay(300);
        }

        return true;
    }

    public static Task<bool> WithinAsync(int seconds, Func<bool> condition) =>
        WithinAsync(seconds, () => Task.FromResult(condition()));

    /// <summary>Adds to <c>story.log</c>, with the time as the daemons log it. A repetition is left out.</summary>
    public void Say(string text)
    {
        lock (_story)
        {
            if (text == _said)
            {
                return;
            }

            _said = text;
            File.AppendAllText(Path.Combine(Folder, "story.log"), $"{DateTime.UtcNow:HH:mm:ss.fff} {text.TrimEnd()}\n");
        }
    }

    /// <summary>Appends to the journal. A FileStream would write at an offset, over the lines of others.</summary>
    public void Record(Machine machine, string what) =>
        SystemCommand.Run("sh", ["-c", "echo \"$1\" >>\"$0\"", JournalPath, $"{machine.Name} {what}"]);

    /// <summary>The journal with all lines so far. For one caller at a time.</summary>
    public Journal Read()
    {
        string[] lines = (_partialLine + _lines.ReadToEnd()).Split('\n');
        _partialLine = lines[^1];
        Array.ForEach(lines[..^1], _journal.Add);
        return _journal;
    }

    public Task<ClusterDocument?> StatusAsync(Machine machine) => WholeAnswer.TryGetAsync(
        _http, new Uri(machine.Node.ApiUrl, "/v1/cluster"), ApiJson.Default.ClusterDocument, CancellationToken.None);

    /// <summary>How many trees have moved to the present members of the lock space, by their own count.</summary>
    public async Task<long> CountMovesAsync()
    {
        LockSpaceDocument?[] all = await Task.WhenAll(Members.Select(machine => WholeAnswer.TryGetAsync(
            _http,
            new Uri(machine.Node.ApiUrl, "/v1/locks/default"),
            ApiJson.Default.LockSpaceDocument,
            CancellationToken.None)));
        return all.Max(space => space?.Members.Sum(member => member.Report?.TreesTaken ?? 0) ?? 0);
    }

    /// <summary>The member that says that it leads, and has a lease.</summary>
    public async Task<Machine?> LeaderAsync()
    {
        ClusterDocument?[] all = await Task.WhenAll(Members.Select(StatusAsync));
        return Members.Where((machine, at) =>
            all[at] is { Quorum.Lease.Held: true } status && status.Nodes.Any(node => node.Leader && node.Name == machine.Name))
            .FirstOrDefault();
    }

    /// <summary>The command that defines a machine's fence device.</summary>
    public string AddDevice(Machine machine) =>
        $"clusterctl device add bmc-{machine.Name} --agent ipmi --targets {machine.Name} "
        + $"-p address={NamespaceNetwork.BmcAddress(machine.Node.Id)} -p user={LocalCluster.BmcUser} -p cipherSuite=3 "
        + $"-p password=file:{Machines[0].PathOf("secrets/bmc")}";

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        _lines.Dispose();
        try
        {
            await _cluster.DisposeAsync();
        }
        finally
        {
            Network.Dispose();
        }
    }

    private static string Prepare(Machine machine, RoundPlan plan, string programs)
    {
        NodeDefinition node = machine.Node;
        File.CreateSymbolicLink(machine.PathOf("power-lost"), Machine.Script("power-lost.sh"));
        if (plan.Cell.Work == Work.Upgrade)
        {
            machine.Install(programs);
        }
        else
        {
            Directory.CreateSymbolicLink(machine.PathOf("bin"), programs);
        }

        if (plan.Cell.Fault == FaultKind.HungDisk || plan.Second == FaultKind.HungDisk)
        {
            SystemCommand.Run(Machine.Script("disk.sh"), ["make", node.Folder]);
        }

        string names = string.Join(',', Enumerable.Range(1, plan.Cell.Machines).Select(id => $"n{id}"));
        string units = machine.IsArbiter ? "" : $"{Machine.Lockd} {Machine.Supervisor} {Machine.Holder} {Machine.Rivals}";
        units += plan.HasSlowLink && !machine.IsArbiter ? $" {Machine.Movers}" : "";
        return $"#!/bin/bash\nexport TORTURE_OWNER={Environment.ProcessId}\n"
            + $"exec '{Machine.Script("boot.sh")}' {node.Hosts[0]}:{node.LockdPort} {names} clusterd {units}\n";
    }
}
