using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.SelfTests;

namespace Cluster.Runtime.Tests;

public sealed class IdleCheckTests
{
    [Fact]
    public void Only_an_idle_disk_is_synced_and_a_failed_test_does_not_end()
    {
        string folder = Directory.CreateTempSubdirectory().FullName;
        List<bool> reports = [];
        using IdleDisk disk = new(folder, () => 1, reports.Add);
        disk.Test();
        Assert.Empty(reports);
        disk.Test();
        Assert.Empty(Directory.GetFiles(folder));

        Directory.Delete(folder);
        using IdleDisk gone = new(folder, () => 0, reports.Add);
        gone.Test();

        Assert.Equal("False True False", string.Join(' ', reports));
    }

    [Theory]
    [InlineData(5, false)] // EIO
    [InlineData(30, false)] // EROFS
    [InlineData(24, true)] // EMFILE
    [InlineData(122, true)] // EDQUOT
    public void A_lack_of_quota_or_descriptors_is_no_hung_disk(int error, bool passes) =>
        Assert.Equal(passes, IdleDisk.IsShortage(error));

    [Theory]
    [InlineData(false, new[] { 0, 0, 0, 0 }, false)]
    [InlineData(true, new[] { 0, 0, 0 }, true)]
    [InlineData(false, new[] { 7, 7, 0, 0, 0 }, true)]
    [InlineData(false, new[] { 7, 7, 0, 8, 8 }, false)]
    [InlineData(false, new[] { 7, 8, 9 }, true)]
    public void A_lockd_is_lost_if_it_stays_away_or_keeps_failing(bool hasRun, int[] everyFiveSeconds, bool isLost)
    {
        MonotonicTime start = new(1_000_000_000_000);
        LockdPresence lockd = new(hasRun, start);

        bool[] found = [.. everyFiveSeconds.Select((process, at) => lockd.IsLost(process, start + TimeSpan.FromSeconds(5 * at)))];

        Assert.Equal(isLost ? found.Length - 1 : -1, Array.IndexOf(found, true));
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public async Task A_port_is_named_after_three_losses_in_a_row_and_until_a_packet_passes(int losses, int named)
    {
        CutProbe[] ports = [.. Enumerable.Range(2, 20).Select(n => new CutProbe(new NodeId((uint)n), $"n{n}:7300", [], true))];
        PathSurvey survey = new(new NodeId(1), port => Task.FromResult(port == ports[10] && losses-- > 0));

        await survey.RunRoundAsync(ports);
        Assert.Empty(survey.Failing);
        await survey.RunRoundAsync(ports);
        Assert.Equal(named, survey.Failing.Count);
        await survey.RunRoundAsync(ports);
        Assert.Empty(survey.Failing);
    }
}
