using Cluster.Membership;
using Cluster.Runtime.Restarts;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

/// <summary>A pipe in the place of the draft blocks a write, as a hung disk does.</summary>
[Tier(Tier.Default)]
public sealed class HungMembershipFileTests
{
    [Fact]
    public async Task A_hung_disk_holds_up_no_service_refuses_a_restart_and_gets_the_newest_content_afterwards()
    {
        using TemporaryFolder folder = new();
        MembershipFile file = new(folder.Path, "boot", NullLogger.Instance);
        Incarnation life = new(7);
        (string path, string draft) = (folder["memberships"], folder["memberships.new"]);
        Assert.Equal(0, (await ProcessRunner.RunAsync("mkfifo", [draft], TimeSpan.FromMinutes(1))).ExitCode);

        await Eventually.Ends(Task.Run(() => file.NoteService(life, "web", mayHold: true)), "the answer to a claim");
        Assert.Contains("disk", file.Announce(life, isAnnounced: true), StringComparison.Ordinal);
        file.NoteService(life, "db", mayHold: true);

        await ProcessRunner.RunAsync("cat", [draft], TimeSpan.FromMinutes(1));
        await Eventually.Holds(() => new FileInfo(path) is { Exists: true, Length: > 0 }, "the next write");
        Assert.Equal(["web", "db"], KeptNode.Parser.ParseFrom(await File.ReadAllBytesAsync(path)).Services);
    }
}
