using Cluster.Api.Server.Fencing;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Support;

/// <content>Fencing drills: they begin, and go on only as the test says.</content>
internal sealed partial class FakeCluster
{
    public List<FenceDrill> Drills { get; } = [];

    public List<(string Node, LevelProof Proof)> Proofs { get; } = [];

    /// <summary>Changes the running drill before each read.</summary>
    public Action<FenceDrill>? OnDrillRead { get; set; }

    private ulong NextDrillId => 70 + (ulong)Drills.Count;

    public Task<DrillsView> ReadDrillsAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (Drills is [.., { Result: DrillResult.DrillRunning } running])
            {
                OnDrillRead?.Invoke(running);
            }

            return Task.FromResult(new DrillsView(
                [.. Drills.Select(drill => DrillsView.Of(drill, $"n{drill.Request.Node}"))],
                Proofs.ToLookup(each => each.Node, each => each.Proof)));
        }
    }

    public FenceDrill AddDrill(DrillOpen open)
    {
        DrillDevice bmc = new() { Name = $"bmc-n{open.Node}" };
        FenceDrill drill = new()
        {
            Id = NextDrillId,
            Request = open,
            Level = new DrillLevel { Number = Math.Max(open.Level, 1), Devices = { bmc } },
            Steps = { new DrillEntry { Text = $"draining n{open.Node}" } },
        };
        Drills.Add(drill);
        return drill;
    }
}
