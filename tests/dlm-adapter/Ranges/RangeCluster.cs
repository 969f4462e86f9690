using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;
using InProcessCluster = Cluster.Locks.InProcess.Tests.TestCluster;
using LockdCluster = Cluster.Locks.UserSpace.Tests.TestCluster;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Nodes with one user each, of either lock manager.</summary>
internal sealed class RangeCluster : IAsyncDisposable
{
    public const string InProcess = "in-process";
    public const string Lockd = "lockd";

    private readonly List<(ILockSpace Space, ScriptedNode Node)> _users = [];
    private readonly List<IAsyncDisposable> _failed = [];
    private InProcessCluster? _members;
    private LockdCluster? _servers;

    public static TheoryData<string> Managers => [InProcess, Lockd];

    public ILockSpace this[int index] => _users[index].Space;

    public ScriptedNode NodeOf(int index) => _users[index].Node;

    public static async Task<RangeCluster> StartAsync(string manager, int nodes)
    {
        RangeCluster cluster = new();
        if (manager == InProcess)
        {
            cluster._members = await InProcessCluster.StartAsync(nodes);
            cluster._members.Members.ForEach(member => cluster._users.Add((member.Space, member.Node)));
            return cluster;
        }

        cluster._servers = await LockdCluster.StartAsync(nodes);
        foreach (UserSpace.Tests.TestNode node in cluster._servers.Nodes)
        {
            cluster._users.Add((await node.ConnectAsync(), node.Node));
        }

        return cluster;
    }

    /// <summary>The last node is cut off and declared down, without evidence that it is stopped.</summary>
    public async Task FailLastAsync()
    {
        if (_members is not null)
        {
            _failed.Add(_members.Members[^1]);
            await _members.KillAsync(_members.Members[^1]);
        }
        else
        {
            _failed.Add(await _servers!.LoseAsync(_servers.Nodes[^1]));
        }
    }

    public void FenceLast() => (_members?.Cluster ?? _servers!.Cluster).ProveStopped(_users[^1].Node);

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable each in _failed.Append(_members ?? (IAsyncDisposable)_servers!))
        {
            await each.DisposeAsync();
        }
    }
}
