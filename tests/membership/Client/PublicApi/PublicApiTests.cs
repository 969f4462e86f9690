using System.Runtime.CompilerServices;

namespace Cluster.Client.Tests.PublicApi;

/// <summary>Rules for the public API that the list in PublicAPI.Shipped.txt does not express.</summary>
public sealed class PublicApiTests
{
    [Fact]
    public void Nothing_of_the_sockets_protocol_is_public() => Assert.DoesNotContain(
        typeof(MembershipClient).Assembly.GetExportedTypes(), type => type.Namespace is "Cluster.Client.Protocol" or "Cluster.Client.Connection");

    [Fact]
    public void A_snapshot_can_be_changed_by_nobody()
    {
        foreach (Type type in new[]
            { typeof(MembershipSnapshot), typeof(NodeSnapshot), typeof(QuorumSnapshot), typeof(VoterSnapshot), typeof(GroupSnapshot) })
        {
            Assert.All(type.GetProperties(), property => Assert.True(
                property.SetMethod is null
                || property.SetMethod.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)),
                $"{type.Name}.{property.Name} can be set"));
        }
    }
}
