using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A client process of lockd that tests can kill.</summary>
internal static class LockHolder
{
    public static async Task RunAsync(string[] args)
    {
        // SOCKET SPACE RESOURCE [FLAGS]: takes EX, prints "held TOKEN", and holds it until standard input ends.
        await using LockdClient client = await LockdClient.ConnectAsync(args[0], args[1]);
        await using HeldLock held = await client.LockAsync(
            args[2], LockMode.EX, args.Length > 3 ? new() { Flags = Enum.Parse<LockFlags>(args[3]) } : null);
        Console.WriteLine($"held {held.Token.Value}");
        using CancellationTokenRegistration lost = held.Lost.Register(() => Console.WriteLine($"lost {client.LostReason}"));
        await Console.In.ReadToEndAsync();
    }
}
