namespace Cluster.Kernel.Failover.Tests;

/// <summary>The audit finds each kind of damage, and accepts what a death leaves open.</summary>
public class LoadAuditTests
{
    [Theory]
    [InlineData("try 1,did 1,", "try 2,did 2,", 2, "")]
    [InlineData("try 1,did 1,try 2,", "try 2,did 2,", 2, "")]
    [InlineData("try 1,did 1,try 2,", "try 3,did 3,", 3, "")]
    [InlineData("try 1,did 1,", "try 1,did 1,", 1, "1 was written twice")]
    [InlineData("try 1,did 1,", "try 2,did 2,", 1, "the increment to 2 is lost")]
    [InlineData("try 1,did 1,", "try 3,did 3,", 3, "no writer counted to 2")]
    public void A_counter_must_be_exact(string one, string other, long final, string found) =>
        Assert.Equal(found, string.Concat(LoadAudit.Counter([one.Replace(',', '\n'), other.Replace(',', '\n')], final)));

    [Fact]
    public void A_synced_file_must_exist_with_its_own_content()
    {
        string sums = $"{LoadAudit.Sum("/a", 1)}\n{LoadAudit.Sum("/b", 2)}\n{LoadAudit.Sum("/b", 4)}\n";

        Assert.Equal(["/a/2 is lost", "/a/3 is lost"], LoadAudit.Files("/a", "did 1\ndid 2\ndid 3\n", sums));
    }
}
