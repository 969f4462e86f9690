using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// Records who answers for the address of a <see cref="DatabaseService"/>, who has its disk mounted, and which rows it has
/// acknowledged. It asks the cluster nothing, and compares no clocks. Its processes end with the room.
/// </summary>
internal sealed class ServiceWitness(ServerRoom room)
{
    /// <summary>The short timeouts end a connection to a machine that is gone.</summary>
    private const string Psql = $"psql -XAtq 'host={DatabaseService.Address} user=postgres sslmode=disable gssencmode=disable "
        + "connect_timeout=10 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1'";

    /// <summary>
    /// The kernel has this folder in <c>/proc</c> for as long as it uses the file system, even after a lazy unmount. The unit
    /// stops after the supervisor, so it sees the unmount of a shutdown.
    /// </summary>
    private const string RecordMounts = $$"""
        cat > /usr/local/bin/record-mounts <<'END'
        #!/bin/bash
        until [ -e {{ServerFiles.RecordPort}} ] && [ -e {{DatabaseService.Disk}} ]; do sleep 1; done
        exec 3> {{ServerFiles.RecordPort}} 4<> <(:)
        disk=$(readlink {{DatabaseService.Disk}}) before=unmounted
        while :; do
          [ -e "/proc/fs/ext4/${disk##*/}" ] && now=mounted || now=unmounted
          [ $now = $before ] || echo "$HOSTNAME $now" >&3
          before=$now
          read -t 0.2 -u 4
        done
        END
        chmod 755 /usr/local/bin/record-mounts
        cat > /etc/systemd/system/record-mounts.service <<'END'
        [Unit]
        Before=cluster-services.service
        [Service]
        ExecStart=/usr/local/bin/record-mounts
        Nice=-20
        [Install]
        WantedBy=multi-user.target
        END
        systemctl enable --now record-mounts
        sync
        """;

    /// <summary>The node that has acknowledged the last row.</summary>
    public string? LastWriter => Rows.LastOrDefault()?[1];

    /// <summary>The node that has last answered for the address.</summary>
    public string? LastAnswer => Answers.LastOrDefault()?[1];

    /// <summary>Each ARP request that two nodes have answered.</summary>
    public string[] DoubleAnswers =>
    [
        .. Answers.GroupBy(answer => answer[0], answer => answer[1])
            .Where(round => round.Distinct().Count() > 1)
            .Select(round => $"{string.Join(" and ", round)} answered request {round.Key}"),
    ];

    /// <summary>The nodes that have the disk mounted now.</summary>
    public string[] Mounters => Mounts().LastOrDefault() ?? [];

    /// <summary>Each time that two nodes had the disk mounted. A hung node has it until its power is off.</summary>
    public string[] DoubleMounts => [.. Mounts().Where(nodes => nodes.Length > 1).Select(nodes => string.Join(" and ", nodes))];

    public int Acknowledged => Rows.Length;

    private string[][] Answers => Read("answers", ' ');

    private string[][] Rows => Read("acknowledged", '|');

    /// <summary>Begins to watch the address and the disk.</summary>
    public async Task WatchAsync()
    {
        await room.RunAsync($"""
            touch acknowledged
            setsid --fork python3 '{RepositoryLayout.Root}/tests/Integration/Servers/service-watch.py' \
              {DatabaseService.Address} {ServerFiles.RecordFile} n1 n2 n3 < /dev/null > answers 2> watch.log
            """);
        await Task.WhenAll(room.Servers.Select(server => server.RunAsync(RecordMounts)));
    }

    /// <summary>Begins to insert four rows a second. Their ids are random, so no later row replaces a lost one.</summary>
    public async Task WriteAsync()
    {
        await SqlAsync("""
            CREATE TABLE writes (
              id uuid DEFAULT gen_random_uuid(), node text DEFAULT rtrim(pg_read_file('/proc/sys/kernel/hostname'), chr(10)))
            """);
        await room.RunAsync($"""
            cat > writer <<'END'
            while :; do {Psql} <<< 'INSERT INTO writes DEFAULT VALUES RETURNING id, node \watch 0.25'; sleep 0.5; done
            END
            setsid --fork bash writer < /dev/null >> acknowledged 2> writer.log
            """);
    }

    /// <summary>Waits until the server has acknowledged further rows.</summary>
    public Task WritesAsync(Server server)
    {
        int enough = Acknowledged + 8;
        return ServerRoom.UntilAsync(
            $"rows from {server.Name}", () => Task.FromResult(Acknowledged >= enough && LastWriter == server.Name));
    }

    /// <summary>The acknowledged rows that the database lacks.</summary>
    public async Task<string[]> LostRowsAsync()
    {
        string[] acknowledged = [.. Rows.Select(row => row[0])];
        await room.RunAsync($"{Psql} -c 'SELECT id, node FROM writes' > stored");
        return [.. acknowledged.Except(Read("stored", '|').Select(row => row[0]))];
    }

    /// <summary>Deletes the first acknowledged row, and returns its id.</summary>
    public async Task<string> LoseRowAsync()
    {
        string id = Rows[0][0];
        await SqlAsync($"DELETE FROM writes WHERE id = '{id}'");
        return id;
    }

    private Task<string> SqlAsync(string statement) => room.RunAsync($"{Psql} -c \"{statement}\"");

    /// <summary>The nodes that had the disk mounted, after each event of the record.</summary>
    private IEnumerable<string[]> Mounts()
    {
        string[] nodes = [];
        foreach (string[] change in Read(ServerFiles.RecordFile, ' '))
        {
            string[] others = [.. nodes.Where(node => node != change[0])];
            nodes = change[1] == "mounted" ? [.. others, change[0]] : others;
            yield return nodes;
        }
    }

    /// <summary>The complete lines of a file that have two fields.</summary>
    private string[][] Read(string file, char separator) =>
    [
        .. File.ReadAllText(Path.Combine(room.Folder, file)).Split('\n').SkipLast(1)
            .Select(line => line.Split(separator)).Where(fields => fields.Length == 2),
    ];
}
