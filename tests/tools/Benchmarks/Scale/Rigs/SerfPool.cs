using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>Serf's agents with their default profile. Their logs show the members, so that no query adds to their cost.</summary>
internal sealed class SerfPool(int size) : ScaleRig(size)
{
    private readonly List<Process> _agents = [];
    private readonly ConcurrentDictionary<(int Node, string Event, string Member), long> _logged = new();

    public override int? ProcessOf(int node) => _agents[node - 1].Id;

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(1, _agents.Count).Select(StopAsync));
        _agents.ForEach(agent => agent.Dispose());
        await base.DisposeAsync();
    }

    protected override async Task<bool> FormAsync()
    {
        foreach (int node in Living)
        {
            string[] join = node == 1 ? [] : [$"-retry-join={NamespaceNetwork.Address(1, 0)}", "-retry-interval=1s"];
            string[] arguments = ["agent", $"-node=n{node}", $"-bind={NamespaceNetwork.Address(node, 0)}", .. join];
            ProcessStartInfo start = new(Programs.Find("serf")!, arguments) { RedirectStandardOutput = true };
            Process agent = Network.Node(node).Enter(() => Process.Start(start)!);
            _agents.Add(agent);
            agent.OutputDataReceived += (_, line) => Read(node, line.Data);
            agent.BeginOutputReadLine();
            if (!await WaitAsync(() => Task.FromResult(Knows(1, node)), everyMs: 20))
            {
                return false;
            }
        }

        return await WaitAsync(() => Task.FromResult(Living.All(node => Living.All(member => Knows(node, member)))));
    }

    protected override Task StopAsync(int node)
    {
        _agents[node - 1].Kill();
        return _agents[node - 1].WaitForExitAsync();
    }

    protected override long? ReportedAt(int node, int victim, long after) =>
        _logged.TryGetValue((node, "EventMemberFailed:", $"n{victim}"), out long at) && at > after ? at : null;

    private bool Knows(int node, int member) => _logged.ContainsKey((node, "EventMemberJoin:", $"n{member}"));

    // As in "... [INFO] serf: EventMemberJoin: n2 10.80.0.2".
    private void Read(int node, string? line)
    {
        if (line?.Split(' ') is [.., "serf:", var kind, var member, _])
        {
            _logged[(node, kind, member)] = Stopwatch.GetTimestamp();
        }
    }
}
