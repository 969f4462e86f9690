using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Cli.Tests;

public sealed class LocksTests
{
    [Fact]
    public async Task Spaces_resources_and_waits_are_shown()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups = [LockAnswers.Group("disks")];
        api.Cluster.OnInspect = (member, text) => LockQuestion.Parse(text).Topic == LockTopic.Member ? LockAnswers.Member()
            : member == 11 ? LockAnswers.Contended("vol1")
            : LockAnswers.Resources([]);

        Assert.Matches(@"disks +starting +n1 n2 +10 +2 +6 +ack of n2", await RunAsync("locks"));
        string space = await RunAsync("locks", "disks");
        Assert.Contains("waits for ack of n2", space, StringComparison.Ordinal);
        Assert.Matches(@"n2 +in-process +granting +yes +5 +1 +3 +6 +1", space);
        string resource = await RunAsync("locks", "disks", "--resource", "vol1");
        Assert.Matches(@"vol1 +n1 +m11/9 +PR +- +- +77", resource);
        Assert.Matches(@"m12/4 +- +EX +m11/9 +-", resource);
        Assert.Matches(@"m12/4 +n2 +EX +vol1 +m11/9 +n1 +PR", await RunAsync("locks", "disks", "--waits"));
        Assert.StartsWith("{", await RunAsync("locks", "disks", "--contended", "--json"), StringComparison.Ordinal);

        async Task<string> RunAsync(params string[] args)
        {
            Terminal terminal = new(api.Address.ToString());
            Assert.Equal(0, await terminal.RunAsync(args));
            return terminal.Out;
        }
    }

    [Fact]
    public async Task Ranges_are_shown_beside_their_modes()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups = [LockAnswers.Group("disks")];
        const string Ranges = """
            {"resources":[{"name":"f","locks":[
              {"id":"m11/9","member":11,"state":"granted","mode":"PR","range":"0-4095","token":77},
              {"id":"m12/4","member":12,"state":"waiting","wants":"EX","range":"100-end","waitsFor":["m11/9"]}]}]}
            """;
        api.Cluster.OnInspect = (member, text) => LockQuestion.Parse(text).Topic == LockTopic.Member ? LockAnswers.Member()
            : member == 11 ? Ranges
            : LockAnswers.Resources([]);

        foreach (string view in new[] { "--resources", "--waits" })
        {
            Terminal terminal = new(api.Address.ToString());
            Assert.Equal(0, await terminal.RunAsync("locks", "disks", view));
            Assert.Contains("PR 0-4095", terminal.Out, StringComparison.Ordinal);
            Assert.Contains("EX 100-end", terminal.Out, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("The counts of disks are incomplete")]
    [InlineData("Omitted on n2: the rest", "disks")]
    [InlineData("Omitted on n2: the rest", "disks", "--resources")]
    [InlineData("Omitted on n2: the rest", "disks", "--waits")]
    public async Task What_a_member_omits_is_noted(string note, params string[] args)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups = [LockAnswers.Group("disks")];
        api.Cluster.OnInspect = (member, text) =>
            (LockQuestion.Parse(text).Topic == LockTopic.Member ? LockAnswers.Member() : LockAnswers.Resources([]))
                .Insert(1, member == 12 ? "\"omitted\":\"the rest\"," : "");
        Terminal terminal = new(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(["locks", .. args]));

        Assert.Contains(note, terminal.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("Omitted on n1", terminal.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Orphans_are_given_up_and_counted()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups = [LockAnswers.Group("disks")];
        api.Cluster.OnInspect = (member, _) => member == 11 ? """{"purged":2}""" : "no lock manager";
        Terminal terminal = new(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("purge-orphans", "disks", "--node", "n1"));
        Assert.Contains("2 orphans released", terminal.Out, StringComparison.Ordinal);
        Assert.Equal(1, await new Terminal(api.Address.ToString()).RunAsync("purge-orphans", "disks", "--resource", "vol 1"));
    }

    [Fact]
    public async Task Processes_are_named_and_their_sessions_ended()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Groups = [LockAnswers.Group("disks")];
        api.Cluster.OnInspect = LockAnswers.WithProcesses;
        Assert.Matches(@"m12/4 .* n2 +process 4712 \(billing, session 3\)", await RunAsync(0, "disks", "--resources"));
        Assert.Matches(@"process 4712 .* process 4711", await RunAsync(0, "disks", "--waits"));
        Assert.Contains("Locks still held: 2", await RunAsync(0, "end-session", "disks", "--node", "n2", "--process", "4712"), StringComparison.Ordinal);
        Assert.Contains("No session matches", await RunAsync(1, "end-session", "disks", "--node", "n1", "--process", "4712"), StringComparison.Ordinal);
        Assert.Contains("Nothing was changed", await RunAsync(0, "end-session", "disks", "--node", "n2", "--process", "4712", "--dry-run"), StringComparison.Ordinal);

        async Task<string> RunAsync(int code, params string[] args)
        {
            Terminal terminal = new(api.Address.ToString());
            Assert.Equal(code, await terminal.RunAsync(["locks", .. args]));
            return terminal.Out;
        }
    }

    [Theory]
    [InlineData("Select the orphans", "purge-orphans", "disks")]
    [InlineData("different views", "locks", "disks", "--waits", "--contended")]
    [InlineData("needs a lock space", "locks", "--waits")]
    public async Task Options_that_do_not_fit_are_told(string told, params string[] args)
    {
        Terminal terminal = new("http://127.0.0.1:1");
        Assert.Equal(2, await terminal.RunAsync(args));
        Assert.Contains(told, terminal.Error, StringComparison.Ordinal);
    }
}
