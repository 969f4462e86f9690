using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Locks.Inspection;
using Cluster.Locks.LinuxKernel.Reporting;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Locks.LinuxKernel.Tests;

/// <summary>What operators see of a kernel lock space on n1, from files in the formats of kernels 6.1 and 6.12.</summary>
public sealed class SpaceInspectorTests : IDisposable
{
    private const string Heading61 = "version rsb 1.1 lvb 1.1 lkb 1.1";
    private const string Heading612 =
        "rsb ptr nodeid first_lkid flags !root_list_empty !recover_list_empty recover_locks_count len";

    // A contended flock, a resource of n2, one with a binary name, one without locks, and one whose master is being looked up.
    private const string Table = """
        rsb 00000000a1 0 0 0 0 0 0 24 str        6            102a
        lkb 1f 0 0 700 0 0 0 2 3 -1 0 0 0 0 1 0
        lkb 20 2 9c 800 0 4 10000 3 3 5 0 0 0 0 1 0
        lkb 21 3 7 900 0 0 10000 1 -1 3 0 0 0 0 1 0
        rsb 00000000a2 2 0 0 0 0 0 4 str VGLK
        lvb 1 4 00 00 00 00
        lkb 22 2 55 701 0 0 0 1 -1 5 0 0 0 0 1 0
        rsb 00000000a3 0 0 0 0 0 0 2 hex 4e 00
        lkb 23 0 0 702 0 0 0 2 0 -1 0 0 0 0 1 0
        rsb 00000000a4 0 0 0 0 0 0 4 str idle
        rsb 00000000a5 -1 24 0 0 0 0 3 str new
        lkb 25 0 0 703 0 0 0 0 -1 5 0 1 0 0 1 0

        """;

    private readonly TemporaryFolder _root = new();
    private Func<string, string?>? _posix;
    private SpaceStatus _status = new()
    {
        IsRunning = true,
        LeaseHeld = true,
        Generation = 4,
        Member = 11,
        Nodes = [new(1, 11, "n1"), new(2, 12, "n2"), new(3, 13, "n3")],
    };

    public SpaceInspectorTests()
    {
        Write("sys/kernel/dlm/fs/recover_status", "55\n");
        Write("sys/kernel/dlm/fs/recover_nodeid", "2\n");
        Write("sys/kernel/debug/dlm/fs_all", $"{Heading61}\n{Table}");
    }

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(Heading61)]
    [InlineData(Heading612)]
    public void Own_and_mastered_locks_are_counted(string heading)
    {
        Write("sys/kernel/debug/dlm/fs_all", $"{heading}\n{Table}");

        LockMemberReport report = Member();

        Assert.Equal(("kernel", "granting"), (report.Manager, report.State));
        Assert.Null(report.WaitsFor ?? report.Omitted);
        Assert.Equal((2L, 2L), (report.Held, report.Waiting));
        Assert.Equal((2L, 4L, 1L), (report.Mastered, report.MasteredLocks, report.Contended));
    }

    [Theory]
    [InlineData("0", "the kernel's recovery of members and directory, with n2 over TCP port 21064")]
    [InlineData("5", "the kernel's recovery of locks, with n2 over TCP port 21064")]
    [InlineData("", "the kernel, whose state can't be read")]
    public void A_started_lock_space_is_recovering_until_the_kernel_is_done(string reached, string waitsFor)
    {
        Write("sys/kernel/dlm/fs/recover_status", $"{reached}\n");

        Assert.Equal("recovering", Member().State);
        Assert.StartsWith(waitsFor, Member().WaitsFor, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stopped_lock_space_has_the_controllers_reason()
    {
        _status = _status with { IsRunning = false, WaitsFor = "fencing of n3" };

        Assert.Equal(("stopped", "fencing of n3"), (Member().State, Member().WaitsFor));
    }

    [Fact]
    public void The_master_reports_who_waits_for_whom_and_the_users_node_names_the_process()
    {
        Write("proc/700/comm", "flock\n");

        ResourceReport resource = Assert.Single(Resources(ResourceFilter.Contended).Resources);
        LockProcessReport named = Ask(
            new() { Topic = LockTopic.Processes, Locks = ["k1/1f", "k1/22", "k2/9c"] },
            InspectionJson.Default.LockProcessReport);

        Assert.Equal("6/102a", resource.Name);
        Assert.Equal(
            ["k1/1f 11 granted PR  ", "k2/9c 12 converting PR EX k1/1f", "k3/7 13 waiting  PR k2/9c"],
            resource.Locks.Select(each =>
                $"{each.Id} {each.Member} {each.State} {each.Mode} {each.Wants} {string.Join(',', each.WaitsFor ?? [])}"));
        Assert.Equal(
            ["k1/1f 700 flock", "k1/22 701 "],
            named.Processes.Select(each => $"{each.Key} {each.Value.Id} {each.Value.Command}"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(500)]
    public void Pages_go_through_the_kernels_resources_and_then_the_POSIX_locks(int limit)
    {
        string[] files = ["inode-1", "inode-2", "inode-3"];
        _posix = text =>
        {
            LockQuestion asked = LockQuestion.Parse(text);
            string[] names = [.. files.Skip(Array.IndexOf(files, asked.After) + 1).Take(asked.Limit)];
            ResourcePage page = new()
            {
                Resources = [.. names.Select(name => new ResourceReport { Name = name, Locks = [] })],
                Next = names[^1] == files[^1] ? null : names[^1],
            };
            return JsonSerializer.Serialize(page, InspectionJson.Default.ResourcePage);
        };

        List<ResourcePage> pages = [Resources(ResourceFilter.Used, limit)];
        while (pages[^1].Next is { } next && pages.Count < 10)
        {
            pages.Add(Resources(ResourceFilter.Used, limit, next));
        }

        Assert.All(pages, page => Assert.InRange(page.Resources.Count, 1, limit));
        Assert.Equal(["6/102a", "0x4e00", .. files], pages.SelectMany(page => page.Resources).Select(each => each.Name));
    }

    [Fact]
    public void POSIX_locks_add_their_counts_and_what_they_wait_for()
    {
        string theirs = JsonSerializer.Serialize(
            Member() with { Held = 10, Granted = 7, WaitsFor = "a link to n3" }, InspectionJson.Default.LockMemberReport);
        _posix = _ => theirs;

        LockMemberReport report = Member();

        Assert.Equal((12L, 7L), (report.Held, report.Granted));
        Assert.Equal(("recovering", "POSIX locks: a link to n3"), (report.State, report.WaitsFor));
    }

    [Theory]
    [InlineData(null, "mount debugfs")]
    [InlineData("rsb of another kernel\n", "its format is unknown")]
    public void Locks_that_cannot_be_read_are_reported_as_omitted(string? table, string reason)
    {
        File.Delete(_root["sys/kernel/debug/dlm/fs_all"]);
        if (table is not null)
        {
            Write("sys/kernel/debug/dlm/fs_all", table);
        }

        Assert.Contains(reason, Member().Omitted, StringComparison.Ordinal);
        Assert.Contains(reason, Resources(ResourceFilter.Used).Omitted, StringComparison.Ordinal);
    }

    [Fact]
    public void A_large_table_is_read_for_a_bounded_time_and_not_for_each_question()
    {
        const string Resource = "rsb 00000000a1 0 0 0 0 0 0 1 str r\nlkb 1f 0 0 700 0 0 0 2 3 -1 0 0 0 0 1 0\n";
        Write("large", string.Concat(Enumerable.Repeat(Resource, 3 * KernelLockReader.SmallTable)));
        FakeTimeProvider time = new() { AutoAdvanceAmount = TimeSpan.FromMilliseconds(1) };
        KernelLockReader reader = new(_root["large"], time);

        KernelLockTable first = reader.Read();

        Assert.InRange(first.Resources.Count, KernelLockReader.SmallTable, KernelLockReader.SmallTable + 400);
        Assert.Contains($"after the first {first.Resources.Count}", first.Omitted, StringComparison.Ordinal);
        Assert.Same(first, reader.Read());
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.NotSame(first, reader.Read());
    }

    [Fact]
    public void Orders_and_foreign_cursors_are_refused()
    {
        Assert.Throws<NotSupportedException>(
            () => Ask(new() { Topic = LockTopic.PurgeOrphans }, InspectionJson.Default.PurgeReport));
        Assert.Throws<FormatException>(() => Resources(ResourceFilter.Used, after: "k-1"));
    }

    private LockMemberReport Member() => Ask(new() { Topic = LockTopic.Member }, InspectionJson.Default.LockMemberReport);

    private ResourcePage Resources(ResourceFilter filter, int limit = 100, string? after = null) => Ask(
        new() { Topic = LockTopic.Resources, Filter = filter, Limit = limit, After = after },
        InspectionJson.Default.ResourcePage);

    private T Ask<T>(LockQuestion question, JsonTypeInfo<T> kind) =>
        JsonSerializer.Deserialize(new SpaceInspector("fs", _root.Path, () => _status, _posix).Answer(question.ToText()), kind)!;

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root[path])!);
        File.WriteAllText(_root[path], text);
    }
}
