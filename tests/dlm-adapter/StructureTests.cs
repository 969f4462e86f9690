using System.Reflection;
using Cluster.Client;
using Cluster.Locks.InProcess;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.Tests;

public sealed class StructureTests
{
    [Theory]
    [InlineData(typeof(MembershipClient))]
    [InlineData(typeof(LockManager))]
    [InlineData(typeof(LockdClient))]
    [InlineData(typeof(Lockd))]
    public void A_program_that_takes_locks_links_neither_Raft_nor_the_replicated_state(Type entry)
    {
        string[] linked = [.. Linked(entry.Assembly)];

        Assert.Contains("Cluster.Primitives", linked);
        Assert.Empty(linked.Intersect(["Cluster.Consensus", "Cluster.Membership", "Cluster.Storage", "Cluster.Runtime"]));
    }

    private static IEnumerable<string> Linked(Assembly assembly) => assembly.GetReferencedAssemblies()
        .Where(name => name.Name!.StartsWith("Cluster.", StringComparison.Ordinal))
        .SelectMany(name => Linked(Assembly.Load(name)).Append(name.Name!));
}
