using System.Net;
using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.InProcess;
using Cluster.Locks.LinuxKernel.Posix;
using Cluster.Locks.LinuxKernel.Posix.Tests;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership;

namespace Cluster.Locks.Networks.Tests;

/// <summary>Runs lockd, an in-process manager and the POSIX lock service on each node, until the process exits.</summary>
internal sealed class ThreeManagers(TwoNetworks networks, TemporaryFolder folder)
{
    private static readonly KernelSpace s_mount = new("fs", "dlm.fs", Fcntl.Space, IsAdopted: false);

    private readonly ScriptedCluster _cluster = new();
    private readonly List<ScriptedNode> _nodes = [];
    private readonly List<ILockSpace> _inProcess = [];
    private readonly List<ILockSpace> _clients = [];
    private readonly List<(ModelPlockDevice Kernel, PosixLockService Service, GroupMember Member)> _posix = [];
    private readonly List<HeldLock> _kept = [];
    private ulong _round;

    public CapturingLogger Logger { get; } = new();

    public async Task StartAsync(int knownNetworks = 2, bool probesJoiners = true)
    {
        _cluster.AsksAdmission = probesJoiners;
        _nodes.AddRange(TwoNetworks.Nodes.Select(node => _cluster.AddNode($"n{node}")));
        Configure(knownNetworks);
        foreach (ScriptedNode node in _nodes)
        {
            await StartAsync(node, networks.Address((int)node.Id.Value, 0));
        }

        GroupChange.Started started = new(new Generation(1), [.. _posix.Select(each => each.Member)], []);
        _posix.ForEach(each => each.Service.Changed(s_mount, each.Member.Id, started));
        _kept.Add(await _inProcess[0].LockAsync("kept", LockMode.EX));
        _kept.Add(await _clients[0].LockAsync("kept", LockMode.EX));
        Assert.Equal(PlockResult.Success, await CallAsync(0, Fcntl.Wait(9, 0, 0), inode: ulong.MaxValue));
        await RoundAsync();
    }

    public void Configure(int knownNetworks) => _nodes.ForEach(node => node.Addresses =
        [.. Enumerable.Range(0, knownNetworks).Select(network => networks.PeerEndpoint((int)node.Id.Value, network))]);

    /// <summary>In each manager, passes a new lock from node to node, which uses one link after the other.</summary>
    public Task RoundAsync()
    {
        ulong round = ++_round;
        return Eventually.Ends(
            Task.WhenAll(PassAsync(_inProcess, $"r{round}"), PassAsync(_clients, $"r{round}"), PassPosixAsync(round)), "a round");
    }

    public async Task AssertNothingIsLostAsync()
    {
        Assert.All(_kept, held => Assert.True(held.IsValid));
        foreach (ILockSpace other in new[] { _inProcess[1], _clients[1] })
        {
            await Assert.ThrowsAsync<LockNotAvailableException>(
                () => other.LockAsync("kept", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
        }

        Assert.Equal(PlockResult.Again, await CallAsync(1, Fcntl.Write(9, 0, 0), inode: ulong.MaxValue));
        Assert.Empty(Logger.Errors);
    }

    private static async Task PassAsync(List<ILockSpace> members, string name)
    {
        HeldLock held = await members[^1].LockAsync(name, LockMode.EX);
        foreach (ILockSpace member in members)
        {
            FencingToken before = held.Token;
            Task<HeldLock> next = member.LockAsync(name, LockMode.EX).AsTask();
            await held.DisposeAsync();
            held = await next;
            Assert.True(held.Token > before);
        }

        await held.DisposeAsync();
    }

    private async Task PassPosixAsync(ulong inode)
    {
        for (int node = 0; node < _posix.Count; node++)
        {
            Assert.Equal(PlockResult.Success, await CallAsync(node, Fcntl.Wait(1, 0, 0), inode));
            Assert.Equal(PlockResult.Again, await CallAsync((node + 1) % _posix.Count, Fcntl.Write(2, 0, 0), inode));
            Assert.Equal(PlockResult.Success, await CallAsync(node, Fcntl.Unlock(1, 0, 0), inode));
        }
    }

    private async Task<PlockResult> CallAsync(int node, PlockRecord request, ulong inode) =>
        (await _posix[node].Kernel.Call(request with { Inode = inode }).Answer).Result;

    private async Task StartAsync(ScriptedNode node, IPAddress first)
    {
        ScriptedClient daemon = _cluster.Connect(node);
        _inProcess.Add(await LockManager.JoinAsync(daemon, new LockSpaceSettings { Name = "in-process", Logger = Logger }));

        LockdSettings settings = new()
        {
            ClientSocket = folder[$"{node.Name}.sock"],
            Listen = new IPEndPoint(first, 7300),
            Scope = ListenScope.NodeIfFirst,
            Spaces = ["s"],
        };
        await Lockd.StartAsync(daemon, settings, Logger, CancellationToken.None);
        _clients.Add(await LockdClient.ConnectAsync(settings.ClientSocket, "s"));

        ModelPlockDevice kernel = new();
        PosixLockService service = new(
            kernel, folder[$"{node.Name}.journal"], new IPEndPoint(first, PosixLockService.Port), node.Id, daemon.Lease, Logger,
            new NodeNetworks(() => daemon.Current, ListenScope.Node));
        GroupJoinOptions join = await service.OpenAsync(s_mount, new(s_mount.Group, $"{first}"), CancellationToken.None);
        GroupMember member = new(new(node.Id.Value), (int)node.Id.Value, node.Id, node.Name, node.Incarnation, join.Endpoint);
        _posix.Add((kernel, service, member with { KeyFingerprint = join.KeyFingerprint }));
    }
}
