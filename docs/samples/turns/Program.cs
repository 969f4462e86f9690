// Takes turns at one lock with its copies on other nodes, and prints that in the form that the conformance kit reads.
using Cluster.Client;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.UserSpace.Client;

try
{
    switch (args)
    {
        case [string node, "lockd", string socket]:
            await TakeTurnsAsync(node, await LockdClient.ConnectAsync(socket, "turns"));
            return 0;
        case [string node, "in-process", string socket, string address]:
            await using (MembershipClient cluster = await MembershipClient.ConnectAsync(socket, CancellationToken.None))
            {
                LockSpaceSettings settings = new() { Name = "turns", ListenAddress = System.Net.IPEndPoint.Parse(address) };
                await TakeTurnsAsync(node, await LockManager.JoinAsync(cluster, settings, CancellationToken.None));
            }

            return 0;
        default:
            Console.Error.WriteLine("usage: turns NODE lockd LOCKD_SOCKET | turns NODE in-process MEMBER_SOCKET ADDRESS:PORT");
            return 2;
    }
}
catch (Exception failure) when (failure is LockException or LockdConnectException or MembershipException)
{
    Console.Error.WriteLine(failure.Message);
    return 1;
}

static async Task TakeTurnsAsync(string node, ILockSpace space)
{
    await using (space)
    {
        while (!space.LeaveRequested.IsCancellationRequested)
        {
            await using HeldLock held = await space.LockAsync("data", LockMode.EX);
            if (held.IsValid)
            {
                Console.WriteLine($"{node} begin data {held.Token.Value}");
                await Task.Delay(200);
                Console.WriteLine($"{node} end data");
            }
        }
    }
}
