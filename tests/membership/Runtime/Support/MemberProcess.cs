using System.Globalization;
using Cluster.Client;

namespace Cluster.Runtime.Tests.Support;

/// <summary>A process that joins a group and stays, for tests that kill it.</summary>
internal static class MemberProcess
{
    public static async Task<int> RunAsync(string[] args)
    {
        // SOCKET GROUP|kernel:LOCK_SPACE [GRACE_MS]. Prints "asks" on standard error, then "joined m<id>".
        // Acknowledges every start. In the group "silent" it promises reports, and sends none.
        // So it does in "busy", where it also computes until it reads a line. In "deaf" it ignores the end of its membership.

        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        MembershipClient client = await MembershipClient.ConnectAsync(args[0], timeout.Token);
        int graceMs = args.Length > 2 ? int.Parse(args[2], CultureInfo.InvariantCulture) : 0;
        GroupJoinOptions options = args[1].Split(':') is ["kernel", string lockSpace]
            ? GroupJoinOptions.ForKernel(lockSpace, "127.0.0.1")
            : new GroupJoinOptions(args[1], "127.0.0.1:1") { GraceAfterExit = TimeSpan.FromMilliseconds(graceMs) };
        options = args[1] is "silent" or "busy" ? options with { ReportsHealth = true } : options;
        if (args[1] == "busy")
        {
            new Thread(ComputeUntilTold) { IsBackground = true }.Start();
        }

        Task<IGroupMembership> joining = client.JoinGroupAsync(options, timeout.Token);
        await Console.Error.WriteLineAsync("asks");
        IGroupMembership stay = await joining;
        Console.WriteLine($"joined {stay.Id}");
        await foreach (GroupChange change in stay.Changes.ReadAllAsync())
        {
            if (change is GroupChange.Started started)
            {
                await stay.AcknowledgeAsync(started.Generation, CancellationToken.None);
            }
        }

        await Task.Delay(args[1] == "deaf" ? Timeout.Infinite : 0);
        return 3;
    }

    private static void ComputeUntilTold()
    {
        Task<string?> told = Task.Run(Console.ReadLine);
        while (!told.IsCompleted)
        {
            Thread.SpinWait(1000);
        }
    }
}
