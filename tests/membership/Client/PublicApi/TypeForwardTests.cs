using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Client.Tests.PublicApi;

public sealed class TypeForwardTests
{
    // New since 0.6.0, so no released program looks for them.
    private static readonly string[] s_new =
    [
        "Invariant", "Crc32C", "EventsReflection", "DepartureCause",
        "SilenceCause", "NearMiss", "NodeSuspectedEvent", "NodeReturnedEvent", "GroupsForgottenEvent",
        "UnfencedMember", "UnfencedMemberInfo", "LockSummary", "NoteEvent",
        "ReleaseStepKind", "WorkloadReleaseEvent", "NodeLabels",
    ];

    [Fact]
    public void Every_released_type_of_Primitives_is_found_in_the_assembly_that_it_was_released_in()
    {
        Type[] released = [.. typeof(NodeId).Assembly.GetExportedTypes().Where(type => !s_new.Contains(type.Name))];

        Assert.Contains(typeof(Generation), released);
        Assert.All(released, type => Assert.Same(
            type,
            (type.Namespace == "Cluster.Consensus" ? typeof(Term) : typeof(ClusterState)).Assembly.GetType(type.FullName!)));
    }
}
