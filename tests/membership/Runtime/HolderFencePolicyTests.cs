using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Runtime.Processes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Runtime.Tests;

/// <summary>How long the holder policy <c>fence</c> goes on.</summary>
public sealed class HolderFencePolicyTests
{
    [Fact]
    public async Task The_fence_request_is_repeated_only_while_the_group_waits_for_the_node()
    {
        using TemporaryFolder folder = new();
        MemberId member = new(7);
        ProcessIdentity process = ProcessIdentity.Of(Environment.ProcessId)!.Value;
        ConcurrentQueue<MemberId> asked = [];
        FakeTimeProvider time = new();
        await using HolderRegistry registry = new(new(folder.Path, "boot"), FenceAsync, NullLogger.Instance) { Time = time };
        DateTimeOffset start = time.GetUtcNow();
        Assert.Null(registry.Add(new Holder(member, process, 0, 0, new HolderPolicy(LateHolder.Fence, TimeSpan.FromSeconds(9)))));

        Assert.True(registry.TryEvict(member, process, user: 0));

        await Eventually.Holds(
            () =>
            {
                time.Advance(TimeSpan.FromHours(1));
                return registry.Evictions == 0 || asked.Count > 3;
            },
            "the policy to end");
        Assert.Equal([member, member, member], asked.ToArray());
        Assert.Equal([process.Id], registry.Living(member));

        // To the daemon each of these hours was a pause of its machine, which counts as one second.
        Assert.True(time.GetUtcNow() - start >= TimeSpan.FromHours(9 + 5 + 5));

        Task<bool> FenceAsync(MemberId meant, string reason, CancellationToken cancellation)
        {
            asked.Enqueue(meant);
            return Task.FromResult(asked.Count < 3);
        }
    }
}
