using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class CgroupFreezerTests
{
    [Theory]
    [InlineData("a:b/cgroup.events", "populated 1\nfrozen 1\n", true)]
    [InlineData("a:b/cgroup.events", "populated 1\nfrozen 0\n", false)]
    [InlineData("unified/a:b/cgroup.events", "populated 1\nfrozen 1\n", true)]
    [InlineData("other/cgroup.events", "populated 1\nfrozen 1\n", false)]
    [InlineData("freezer/c/freezer.state", "FROZEN\n", true)]
    [InlineData("freezer/c/freezer.state", "THAWED\n", false)]
    public void A_process_is_frozen_with_its_cgroup_of_either_version(string file, string contents, bool isFrozen)
    {
        using TemporaryFolder folder = new();
        File.WriteAllText(folder["cgroup"], "7:blkio:/other\n6:freezer:/c\n0::/a:b\n");
        Directory.CreateDirectory(Path.GetDirectoryName(folder[file])!);
        File.WriteAllText(folder[file], contents);

        Assert.Equal(isFrozen, CgroupFreezer.IsFrozen(folder.Path, folder.Path));
    }
}
