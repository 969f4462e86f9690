using System.Diagnostics;
using System.Runtime.InteropServices;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A client process of lockd that tests can kill.</summary>
internal static class LockHolder
{
    /// <summary>With this resource, a child process inherits the connection and prints what arrives on it.</summary>
    public const string Inherited = "inherited";

    public static async Task RunAsync(string[] args)
    {
        if (args[2] == Inherited)
        {
            await using RawClient raw = await RawClient.GreetedAsync(args[0]);
            Granted granted = await raw.TakeAsync(1, Inherited, Mode.Ex);
            int copy = Duplicate(raw.Descriptor); // A copy is not closed by exec.
            _ = Control(copy, 4, 0); // F_SETFL: blocking, for cat
            using Process child = Process.Start("bash", ["-c", $"exec cat <&{copy}"]);
            Console.WriteLine($"held {granted.Held.Token}");
            await Console.In.ReadToEndAsync();
            return;
        }

        // SOCKET SPACE RESOURCE [FLAGS]: takes EX, prints "held TOKEN", and holds it until standard input ends.
        await using LockdClient client = await LockdClient.ConnectAsync(args[0], args[1]);
        await using HeldLock held = await client.LockAsync(
            args[2], LockMode.EX, args.Length > 3 ? new() { Flags = Enum.Parse<LockFlags>(args[3]) } : null);
        Console.WriteLine($"held {held.Token.Value}");
        using CancellationTokenRegistration lost = held.Lost.Register(() => Console.WriteLine($"lost {client.LostReason}"));
        await Console.In.ReadToEndAsync();
    }

    [DllImport("libc", EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, int argument);
}
