using Cluster.Membership.Protocol;
using Cluster.Runtime.Links;
using Cluster.Transport.Security;

namespace Cluster.Runtime.Tests;

public sealed class RevocationKeeperTests
{
    [Theory]
    [InlineData(RevocationCause.Requested, true)]
    [InlineData(RevocationCause.Replaced, true)]
    [InlineData(RevocationCause.Removed, false)]
    public void Only_what_cannot_be_undone_counts_without_quorum_and_after_a_restart(RevocationCause cause, bool lasts)
    {
        using TemporaryFolder folder = new();
        RevocationKeeper keeper = new(folder.Path, folder["m"]);
        Revocation[] state = [new() { IsNode = true, Name = "n4", IssuedThroughUnixS = 10, Cause = cause }];
        CertificateIdentity old = new(true, "n4", "key", 10);

        keeper.Observe(state, isQuorate: true);
        keeper.Save();
        Assert.True(keeper.Current.Covers(old));
        Assert.False(keeper.Current.Covers(old with { IssuedAt = 11 }));
        Assert.False(keeper.Current.Covers(old with { IsNode = false }));

        keeper.Observe(state, isQuorate: false);
        RevocationKeeper restarted = new(folder.Path, folder["m"]);
        restarted.Observe([], isQuorate: false);
        Assert.Equal(lasts, keeper.Current.Covers(old));
        Assert.Equal(lasts, restarted.Current.Covers(old));
        Assert.Equal(lasts, RevocationList.Read(RevocationList.PathBeside(folder["m"])).Covers(old));
    }
}
