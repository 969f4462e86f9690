using Cluster.Api.Server.Kubernetes;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class LeaseRenewalsTests : StandInCluster
{
    private readonly LeaseRenewals _renewals = new();

    [Fact]
    public async Task Only_a_change_within_one_silence_counts_and_nothing_is_read_between_two()
    {
        Assert.Empty(await ReadAsync("10"));
        Assert.Empty(await ReadAsync("10"));
        Assert.Equal("n1", Assert.Single(await ReadAsync("20")));

        Assert.Empty(await _renewals.ReadAsync(() => Api, []));
        Assert.Equal(3, Server.Requests.Count);
        Assert.Empty(await ReadAsync("30"));
    }

    [Fact]
    public async Task A_missing_right_is_named_and_is_no_renewal()
    {
        await ReadAsync("10");
        Server.Faults.Forbidden = ["get leases"];
        Assert.Empty(await ReadAsync("20"));
        Assert.Contains("get leases", _renewals.Failure, StringComparison.Ordinal);

        Server.Faults.Forbidden = [];
        Assert.Single(await ReadAsync("20"));
        Assert.Null(_renewals.Failure);
    }

    private Task<string[]> ReadAsync(string second)
    {
        Server.Put(
            "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n1",
            $$"""{ "spec": { "renewTime": "2000-01-01T00:00:{{second}}.000000Z" } }""");
        return _renewals.ReadAsync(() => Api, ["n1"]);
    }
}
