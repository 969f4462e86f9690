namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// Processes that write their host's name four times a second under one exclusive lock. The host records the writes in their
/// order, so no clock is compared. A writer is started through ssh and ignores SIGTERM: no unit stops it.
/// </summary>
internal sealed class LockWriters
{
    private const string Wanted = "/run/writer-wanted";

    private const string Writer = $$"""
        trap "" TERM
        exec 3>> {{ServerFiles.RecordPort}} 4<> <(:)
        while [ -e {{Wanted}} ] && [ $SECONDS -lt 900 ]; do echo $HOSTNAME >&3; read -t 0.25 -u 4; done
        """;

    private readonly string _record;

    private LockWriters(string record) => _record = record;

    /// <summary>The hosts that have written, one entry for each unbroken run of writes.</summary>
    public string[] Turns
    {
        get
        {
            string[] writes = File.ReadAllLines(_record);
            return [.. writes.Where((host, at) => at == 0 || writes[at - 1] != host)];
        }
    }

    /// <summary>Begins an empty record, and returns when the holder writes and a writer on n1 has been started.</summary>
    /// <param name="cluster">No writer runs in it.</param>
    /// <param name="holder">Not n1.</param>
    /// <param name="options">For the holder's <c>clusterctl lock</c>.</param>
    public static async Task<LockWriters> StartAsync(ServerCluster cluster, Server holder, string options = "")
    {
        LockWriters writers = new(Path.Combine(cluster.Room.Folder, ServerFiles.RecordFile));
        await File.WriteAllTextAsync(writers._record, "");
        await StartOneAsync(holder, options);
        await writers.WritesAsync(holder);
        await StartOneAsync(cluster.N1, "");
        return writers;
    }

    /// <summary>Ends a writer, and waits until the lock is free.</summary>
    public static Task StopAsync(Server server) => server.RunAsync($"rm {Wanted}; clusterctl lock writer --timeout 60 -- true");

    public int WritesOf(Server server) => File.ReadLines(_record).Count(host => host == server.Name);

    /// <summary>Waits until the server has written for another two seconds.</summary>
    public Task WritesAsync(Server server)
    {
        int enough = WritesOf(server) + 8;
        return ServerRoom.UntilAsync($"writes of {server.Name}", () => Task.FromResult(WritesOf(server) >= enough));
    }

    private static Task<string> StartOneAsync(Server server, string options) => server.RunAsync($"""
        await command clusterctl lock probe -- true
        touch {Wanted}
        setsid --fork clusterctl lock writer {options} -- bash -c '{Writer}' < /dev/null &> /run/writer.log
        """);
}
