using Cluster.Benchmarks.Locks.Rig;
using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Cluster.Benchmarks.Locks.Others;

/// <summary>The in-process manager: each lock is mastered by another member than its user's.</summary>
internal sealed class OwnLocks(LockRig rig) : ILockService
{
    public string Name => "cluster, another member's locks";

    public static async Task<ILockService?> StartAsync(string folder) => new OwnLocks(await LockRig.StartAsync(2));

    public async Task<ILockClient> ConnectAsync(int number)
    {
        await rig[1].Space.LockAsync($"lock-{number}", LockMode.NL);
        return new Client(rig[0].Space, $"lock-{number}");
    }

    public ValueTask DisposeAsync() => rig.DisposeAsync();

    private sealed class Client(ILockSpace space, string name) : ILockClient
    {
        public async ValueTask UseAsync()
        {
            HeldLock held = await space.LockAsync(name, LockMode.EX);
            await held.UnlockAsync();
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
