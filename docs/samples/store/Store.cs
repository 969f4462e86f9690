// <sample>
using Cluster.Client;
using Cluster.Membership;

namespace Example;

/// <summary>A store with one primary. It prints what it does, in the form that the conformance kit reads.</summary>
internal sealed class Store(TextWriter history) : IMember
{
    public static async Task RunAsync(string socketPath, TextWriter history, CancellationToken stop)
    {
        await using MembershipClient cluster = MembershipClient.Start(socketPath);
        MemberLoop loop = new(cluster, new GroupJoinOptions("store", Endpoint: "none") { Kind = "example-store" });
        while (!stop.IsCancellationRequested)
        {
            history.WriteLine($"left the group: {await loop.RunAsync(new Store(history), stop)}");
        }
    }

    public Task RecoverAsync(MemberView view, CancellationToken ended)
    {
        foreach (GroupMember gone in view.IsPrimary ? view.Departed : [])
        {
            history.WriteLine($"{view.Self.NodeName} recovered {gone.NodeName}"); // Replay its journal here.
        }

        return Task.CompletedTask;
    }

    public async Task<TimeSpan> WorkAsync(MemberView view, CancellationToken ended)
    {
        if (!view.IsPrimary)
        {
            return Timeout.InfiniteTimeSpan;
        }

        history.WriteLine($"{view.Self.NodeName} begin data {view.Generation.Value}");
        await Task.Delay(600, ended); // Write here.
        history.WriteLine($"{view.Self.NodeName} end data");
        return TimeSpan.Zero;
    }
}
// </sample>
