using Cluster.Api.Cli.Demo.Conformance;

namespace Cluster.Api.Cli.Tests;

/// <summary>The conformance kit's verdicts on histories, whose lines are separated by semicolons here.</summary>
public sealed class MemberHistoryTests
{
    [Theory]
    [InlineData(null, "a begin x 1;a end x;noise;b begin x 2;a begin y 1;b end x;a end y")]
    [InlineData("exclusion", "a begin x 1;b begin x 2;a end x")]
    [InlineData(null, "a begin x 1;b begin x 2;# a started;b end x;a begin x 3;a end x")]
    [InlineData("tokens", "a begin x 2;a end x;a begin x 1")]
    [InlineData("tokens", "a begin x 2;a end x;b begin x 2")]
    [InlineData(null, "# a without-lease;a begin x 1;a begin y 1;a end x;# a resumed;a begin x 1")]
    [InlineData("lease", "# a without-lease;a begin x 1;a end x;a begin x 1")]
    [InlineData("recovery", "a begin x 1;# a dead;b begin x 2")]
    [InlineData("recovery", "b recovered a;a begin x 1;a end x;# a dead;# a started;a begin x 2")]
    [InlineData(null, "a begin x 1;# a silent;# a dead;# a started;b recovered a;b begin x 2")]
    [InlineData("evidence", "# a silent;b recovered a")]
    [InlineData("evidence", "a begin x 1;# a silent;b begin x 2")]
    [InlineData("history", "a begin x")]
    [InlineData("history", "a end x")]
    public void The_last_line_breaks_the_duty(string? duty, string history)
    {
        MemberHistory judge = new(["a", "b"], needsRecovery: true);
        string[] lines = history.Split(';');
        Array.ForEach(lines[..^1], judge.Take);

        Exception? broken = Record.Exception(() => judge.Take(lines[^1]));

        Assert.Equal(duty, broken?.Message.Split('\'')[1]);
    }

    [Fact]
    public void A_replay_has_the_faults_so_far_and_quotes_the_command()
    {
        MemberCheck check = new("g", ["./my store", "it's", "{socket}"], ["crash", "cut", "hang"], Seed: 7, NeedsRecovery: false);
        Assert.Equal(
            @"clusterctl demo check-member --group g --seed 7 --faults crash,cut --no-recovery "
                + @"-- './my store' 'it'\''s' '{socket}'",
            check.Replay(faults: 2));
    }
}
