using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Server.Tests.Workload;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Tests;

public sealed class DeletionWatchTests : StandInCluster
{
    private const string Pods = "/api/v1/namespaces/locks/pods";

    private StateFolder State => new(Folder.Path);

    [Fact]
    public async Task A_deletion_is_noted_although_the_container_is_told_to_stop_first()
    {
        Server.Put(
            Pods, """{ "metadata": { "resourceVersion": "70" }, "items": [{ "metadata": { "resourceVersion": "3" } }] }""");
        State.IsPodDeleted = true;
        using CancellationTokenSource stop = new();
        Task watching = WatchAsync(Eventually.Deadline, stop.Token);
        string query = await Eventually.Ends(Server.Watched, "the watch");
        Assert.Contains("metadata.name%3Dpod-1&resourceVersion=70", query, StringComparison.Ordinal);
        Assert.False(State.IsPodDeleted);

        await stop.CancelAsync();
        Server.Notify("""{ "type": "MODIFIED", "object": { "metadata": { "deletionGracePeriodSeconds": 60 } } }""");

        await Eventually.Ends(watching, "the note");
        Assert.True(State.IsPodDeleted);
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(10, false)]
    public async Task An_earlier_deletion_counts_only_if_it_leaves_the_time_to_wait(int grace, bool counts)
    {
        Server.Put(Pods, $$"""{ "items": [{ "metadata": { "deletionGracePeriodSeconds": {{grace}} } }] }""");
        using CancellationTokenSource stop = new();
        Task watching = WatchAsync(TimeSpan.Zero, stop.Token);

        await Eventually.Ends(counts ? watching : Server.Watched, "its first look");
        await stop.CancelAsync();

        await Eventually.Ends(watching, "its end");
        Assert.Equal(counts, State.IsPodDeleted);
    }

    private async Task WatchAsync(TimeSpan linger, CancellationToken stop)
    {
        using KubeConnection kubernetes = new(new(Server.Address, Folder["ca"], Folder["token"]));
        DeletionWatch watch = new(kubernetes, new("locks", "locks-cluster"), State, new(TextWriter.Null)) { Linger = linger };
        await watch.RunAsync("pod-1", stop);
    }
}
