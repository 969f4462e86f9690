using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Inspection;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;
using static Cluster.Locks.LinuxKernel.Posix.Tests.Fcntl;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>The shell, with real links and a real journal.</summary>
public sealed class PosixLockServiceTests : IDisposable
{
    private static readonly KernelSpace s_space = new("fs", "dlm.fs", Space, IsAdopted: false);

    private readonly TemporaryFolder _folder = new();
    private readonly CapturingLogger _logger = new();
    private readonly ModelPlockDevice[] _kernels = [new(), new()];
    private readonly PosixLockService?[] _services = new PosixLockService?[2];
    private readonly GroupMember[] _members = new GroupMember[2];
    private Generation _generation;

    [Fact]
    public async Task A_lock_and_its_waiter_outlast_both_controllers_and_are_shown_to_operators()
    {
        await StartAsync(isAdopted: false);
        await CallAsync(0, Write(Environment.ProcessId, 0, PlockRecord.EndOfFile));
        PlockCall waiter = _kernels[1].Call(Wait(20, 5, 5));
        Assert.Equal(PlockResult.Again, (await CallAsync(1, Write(21, 5, 5))).Result);

        await StartAsync(isAdopted: true);
        PlockRecord holder = await CallAsync(1, Get(21, 5, 5));
        LockQuestion contended = new() { Topic = LockTopic.Resources, Filter = ResourceFilter.Contended };
        ResourceReport file = Assert.Single(
            Enumerable.Range(0, 2).SelectMany(node => Ask(node, contended, InspectionJson.Default.ResourcePage).Resources));
        LockReport held = file.Locks.Single(each => each.Mode == "EX");
        LockProcessReport processes =
            Ask(0, new() { Topic = LockTopic.Processes, Locks = [held.Id] }, InspectionJson.Default.LockProcessReport);
        LockMemberReport member = Ask(1, new() { Topic = LockTopic.Member }, InspectionJson.Default.LockMemberReport);
        PlockResult? beforeClose = waiter.Result;
        _kernels[0].Call(Close(Environment.ProcessId));

        Assert.Equal(PlockResult.Success, (await Eventually.Ends(waiter.Answer, "the grant", _logger.ToString)).Result);
        Assert.Null(beforeClose);
        Assert.Equal((PlockResult.Conflict, 1U, PlockRecord.EndOfFile), (holder.Result, holder.Node, holder.Last));
        Assert.Equal(("inode-7", "0-end"), (file.Name, held.Range));
        Assert.Equal([held.Id], file.Locks.Single(each => each.State == "waiting").WaitsFor);
        Assert.Equal(Environment.ProcessId, processes.Processes[held.Id].Id);
        Assert.Equal((0, 1), (member.Held, member.Waiting));
    }

    [Fact]
    public async Task A_node_that_has_lost_its_journal_takes_no_part()
    {
        _services[0] = NewService(0);

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => OpenAsync(0, isAdopted: true));
        _services[0]!.Changed(s_space, new MemberId(1), new GroupChange.Started(new Generation(1), [MemberOf(0, "")], []));

        Assert.Contains("has lost the POSIX locks of lock space fs", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(PlockResult.NoLocks, (await CallAsync(0, Write(10, 0, 0))).Result);
        Assert.Contains(
            "unmount", Ask(0, new() { Topic = LockTopic.Member }, InspectionJson.Default.LockMemberReport).WaitsFor);
    }

    [Fact]
    public async Task A_journal_that_cannot_be_written_refuses_the_mount()
    {
        Directory.CreateDirectory(_folder["journal0.new"]);
        _services[0] = NewService(0);

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => OpenAsync(0, isAdopted: false));

        Assert.Contains(_folder["journal0"], refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_journal_of_another_format_is_refused()
    {
        JournalEntry[] later = [new(EntryKind.Header, default, PosixJournal.Format + 1)];
        File.WriteAllBytes(_folder["journal0"], MemoryMarshal.AsBytes(later.AsSpan()));

        Assert.Contains("later release", Assert.Throws<IOException>(() => NewService(0)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Records_have_the_kernels_layout()
    {
        PlockRecord record = Wait(0x10, 0x40, 0x48) with
        {
            Flags = 0x0f,
            Node = 0x14,
            Result = PlockResult.Again,
            Space = 0x1c,
            Inode = 0x20,
            Owner = 0x56,
        };
        File.WriteAllBytes(_folder["device"], []);
        using PlockDevice writer = new(_folder["device"]), reader = new(_folder["device"]);
        PlockRecord read = default;

        writer.Write([record, record]);

        const string Expected = "010000000200000000000000" + "0101010F" + "10000000" + "14000000" + "F5FFFFFF" + "1C000000"
            + "2000000000000000" + "4000000000000000" + "4800000000000000" + "5600000000000000";
        Assert.Equal(Expected + Expected, Convert.ToHexString(File.ReadAllBytes(_folder["device"])));
        Assert.True(reader.Wait(0) && reader.TryRead(ref read));
        Assert.Equal(record, read);
    }

    public void Dispose()
    {
        Array.ForEach(_services, service => service?.Dispose());
        _folder.Dispose();
    }

    private static GroupMember MemberOf(int node, string endpoint) =>
        new(new MemberId((ulong)node + 1), node + 1, new NodeId((uint)node + 1), $"n{node + 1}", new Incarnation(1), endpoint);

    private PosixLockService NewService(int node) => new(
        _kernels[node], _folder[$"journal{node}"], new IPEndPoint(IPAddress.Loopback, 0), new NodeId((uint)node + 1),
        new EndlessLease(), _logger);

    private Task<GroupJoinOptions> OpenAsync(int node, bool isAdopted) => _services[node]!.OpenAsync(
        s_space with { IsAdopted = isAdopted }, new GroupJoinOptions(s_space.Group, "127.0.0.1"), CancellationToken.None);

    private async Task StartAsync(bool isAdopted)
    {
        for (int node = 0; node < _services.Length; node++)
        {
            _services[node]?.Dispose();
            _services[node] = NewService(node);
            GroupJoinOptions options = await OpenAsync(node, isAdopted);
            _members[node] = MemberOf(node, options.Endpoint) with { KeyFingerprint = options.KeyFingerprint };
        }

        _generation = _generation.Next;
        for (int node = 0; node < _services.Length; node++)
        {
            _services[node]!.Changed(s_space, _members[node].Id, new GroupChange.Started(_generation, [.. _members], []));
        }
    }

    private Task<PlockRecord> CallAsync(int node, PlockRecord request) =>
        Eventually.Ends(_kernels[node].Call(request).Answer, $"the answer to {request}", _logger.ToString);

    private T Ask<T>(int node, LockQuestion question, JsonTypeInfo<T> kind) =>
        JsonSerializer.Deserialize(_services[node]!.Inspect(s_space, question.ToText())!, kind)!;

    private sealed class EndlessLease : ILease
    {
        public MonotonicTime Deadline => MonotonicTime.DistantFuture;

        public bool IsHeld => true;
    }
}
