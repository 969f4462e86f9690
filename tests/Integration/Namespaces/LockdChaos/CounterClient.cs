using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// A client of lockd that increments one counter under EX: it reads, pauses and writes, and never checks its lock in between.
/// On the first node it does not replay its locks, so that restarts of lockd lose them.
/// After a loss it finishes its write, disposes the lock and the client, and connects again. The test steers it by files.
/// </summary>
/// <param name="Folder">Holds this client's files.</param>
/// <param name="Socket">The client socket of its lockd.</param>
/// <param name="Counter">The counter's file, whose name is also the resource.</param>
internal sealed record CounterClient(string Folder, string Socket, string Counter)
{
    /// <summary>The line that it prints after a write under a lock that was lost.</summary>
    public const string LateWrite = "wrote after the loss of its lock";

    public string Journal => Path.Combine(Folder, "journal");

    /// <summary>Between its next read and write, the client renames this file to <see cref="PausedFile"/>.</summary>
    public string PauseFile => Path.Combine(Folder, "pause");

    /// <summary>The client pauses until this file is deleted.</summary>
    public string PausedFile => Path.Combine(Folder, "paused");

    /// <summary>The client exits when this file exists.</summary>
    public string StopFile => Path.Combine(Folder, "stop");

    public async Task RunAsync()
    {
        using WorkloadJournal journal = new(Journal);
        using SharedCounter counter = new(Counter);
        bool replays = Path.GetFileName(Path.GetDirectoryName(Folder)) != "n1";
        LockdClientOptions options = new() { ReplayWindow = replays ? null : TimeSpan.Zero };
        while (!File.Exists(StopFile))
        {
            try
            {
                await using LockdClient client = await LockdClient.ConnectAsync(Socket, LocalCluster.UserSpaceSpace, options);
                while (!File.Exists(StopFile))
                {
                    await using HeldLock held = await client.LockAsync(Path.GetFileName(Counter), LockMode.EX);
                    await Task.Run(() => Increment(counter, journal, held.Token.Value));
                    if (held.Lost.IsCancellationRequested)
                    {
                        Console.WriteLine(LateWrite);
                    }
                }
            }
            catch (Exception e) when (e is LockdConnectException or LockLostException)
            {
                await Task.Delay(200);
            }
        }
    }

    private void Increment(SharedCounter counter, WorkloadJournal journal, ulong token)
    {
        string name = Path.GetFileName(Counter);
        ulong writer = (ulong)Environment.ProcessId;
        try
        {
            // The counter compares tokens when it reads, so nothing rejects a write that comes late.
            long written = counter.Increment(token, writer, value =>
            {
                journal.Intend(name, value, token, writer);
                Pause();
            });
            journal.Confirm(name, written, token, writer);
        }
        catch (TokenRefusedException e)
        {
            journal.Wrong(e.Message);
        }
    }

    private void Pause()
    {
        Thread.Sleep(Random.Shared.Next(20));
        if (File.Exists(PauseFile))
        {
            File.Move(PauseFile, PausedFile);
            while (File.Exists(PausedFile))
            {
                Thread.Sleep(20);
            }
        }
    }
}
