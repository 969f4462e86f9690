using Cluster.Locks.Contract.Coordination;

namespace Cluster.Locks.InProcess.Tests;

public sealed class ResourceNamesTests
{
    [Fact]
    public void Different_names_get_different_valid_resources()
    {
        string longest = new('x', ResourceName.MaxBytes);
        string[] names =
        [
            "", "a", "A", "a#queue", "\uD800", "\uD801", longest[..48], longest[..49], longest, longest + "1", longest + "2",
            new('é', 33), ResourceNames.For(""),
        ];

        string[] resources =
        [
            .. names.Select(name => ResourceNames.For(name)),
            .. names.Select(name => ResourceNames.For(name, "queue")),
            .. names.Select(name => ResourceNames.For(name, $"slot-{int.MaxValue}")),
        ];

        Assert.All(resources, resource => Assert.True(ResourceName.TryCreate(resource, out _), resource));
        Assert.Distinct(resources);
    }

    [Theory]
    [InlineData("customer 17", "customer 17")]
    [InlineData("a#b", "a_b##CWQ9zpQnRl_pfMh3Hq1y2d_0OqYTvyOX")]
    public void The_mapping_never_changes(string name, string resource) => Assert.Equal(resource, ResourceNames.For(name));
}
