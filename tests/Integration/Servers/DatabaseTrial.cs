using Cluster.Api.Contract;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Takes a <see cref="DatabaseService"/> through its faults. One that goes wrong does not end the trial.</summary>
/// <param name="cluster">It runs no service.</param>
/// <param name="fenced">Gets each node that a fault must have fenced.</param>
internal sealed class DatabaseTrial(ServerCluster cluster, List<string> fenced)
{
    /// <summary>Each has cost a wait of minutes.</summary>
    private const int MaxRepairs = 2;

    private readonly ServiceWitness _witness = new(cluster.Room);
    private readonly List<string> _failures = [];
    private readonly List<string> _summary = [];

    public async Task RunAsync()
    {
        DatabaseService database = new(cluster, _witness);
        await _witness.WatchAsync();
        await database.StartAsync();

        if (await TryAsync("the recovery from a fault", () => RunFaultsAsync(database)))
        {
            await TryAsync("the end", FinishAsync);
        }

        cluster.Room.Log($"{_witness.Acknowledged} rows were acknowledged.\n{string.Join('\n', _summary)}");
        Assert.True(_failures.Count == 0, string.Join("\n\n", _failures));
    }

    private async Task RunFaultsAsync(DatabaseService database)
    {
        (string Name, Func<Server, Task> Act, bool Fences, bool Moves)[] faults =
        [
            ("a killed database", database.KillDatabaseAsync, false, true),
            ("a hang", database.HangAsync, true, true),
            ("a killed supervisor, then a killed database", database.KillSupervisorThenDatabaseAsync, false, true),
            ("a power-off", database.PowerOffAsync, true, true),
            ("a partition", database.PartitionAsync, true, true),
            ("a supervisor that is killed in a move", database.KillSupervisorInMoveAsync, false, true),
            ("a supervisor that stays dead, then a power-off", database.KillSupervisorForGoodThenPowerOffAsync, true, true),
            ("a database that is killed with its supervisor", database.KillDatabaseAndSupervisorAsync, false, true),
            ("a stop that fails", database.FailStopAsync, true, true),
            ("a second hang", database.HangAsync, true, true),
            ("a reinstall and a restart in place", database.RenewProgramsAsync, false, false),
            ("a reboot", database.RebootAsync, false, true),
        ];
        int repairs = 0;
        Server holder = await database.SettleAsync();
        foreach ((string name, Func<Server, Task> act, bool fences, bool moves) in faults)
        {
            Server victim = holder;
            string what = $"{name} on {victim.Name}";
            string[] expected = fences ? [victim.Name] : [];
            int operations = (await FencesAsync()).Length;
            int[] offs = [.. cluster.Room.Servers.Select(Offs)];
            cluster.Room.Log($"=== {what}");
            database.Outage = null;
            fenced.AddRange(expected);

            if (!await TryAsync(what, () => act(victim)))
            {
                Assert.True(++repairs <= MaxRepairs, "too many faults have gone wrong to try the rest");
                await database.RepairAsync(victim);
                holder = await database.SettleAsync();
                continue;
            }

            Server next = holder = await database.SettleAsync();
            string time = database.Outage is { } outage ? $" after {outage.TotalSeconds:F0} s" : "";
            _summary.Add($"{what}: rows from {next.Name}{time}");
            await TryAsync($"the state after {what}", () => CheckWitnessAsync(next));
            await TryAsync($"the fences after {what}", async () =>
            {
                Assert.Equal(moves, next != victim);
                Assert.Equal(expected, (await FencesAsync()).Skip(operations));
                Assert.Equal(
                    expected,
                    cluster.Room.Servers.SelectMany((server, at) => Enumerable.Repeat(server.Name, Offs(server) - offs[at])));
                await Task.WhenAll(cluster.Room.Servers.Select(server => server.RequireSameBootAsync()));
            });
        }
    }

    private static int Offs(Server server) => server.Power.Done.Count(deed => deed == "off");

    private async Task<string[]> FencesAsync() =>
        [.. (await cluster.FencesAsync()).Where(each => each.Kind != FenceKind.On).Select(each => each.Node)];

    private async Task CheckWitnessAsync(Server holder)
    {
        Assert.Empty(_witness.DoubleAnswers);
        Assert.Empty(_witness.DoubleMounts);
        Assert.Empty(await _witness.LostRowsAsync());

        // A witness that has died would find nothing either.
        Assert.Equal(holder.Name, _witness.LastAnswer);
        Assert.Equal(holder.Name, Assert.Single(_witness.Mounters));
    }

    /// <summary>Makes each check a last time, and then commits its fault by hand to show that it can fail.</summary>
    private async Task FinishAsync()
    {
        Assert.Empty(await _witness.LostRowsAsync());
        string row = await _witness.LoseRowAsync();
        Assert.Equal(row, Assert.Single(await _witness.LostRowsAsync()));

        await cluster.N1.RunAsync("clusterctl service stop db --wait; clusterctl service remove db");
        Assert.Empty(_witness.DoubleAnswers);
        Assert.Empty(_witness.DoubleMounts);
        Assert.Empty(_witness.Mounters);
        await cluster.Room.RunAsync("""
            e2fsck -fn ext4.img
            cp --sparse=always ext4.img damaged.img
            debugfs -w -R 'clri data/PG_VERSION' damaged.img
            if e2fsck -fn damaged.img; then exit 1; fi
            """);

        const string OnLink = $"{DatabaseService.Address}/24 dev eth0";
        await FileSystemPageTests.OnBothAsync(cluster, $"ip address add {OnLink}; mount -o ro {DatabaseService.Disk} /mnt");
        await ServerRoom.UntilAsync(
            "the witness to notice two copies",
            () => Task.FromResult(_witness.DoubleAnswers.Length > 0 && _witness.DoubleMounts.Length > 0));
        await FileSystemPageTests.OnBothAsync(cluster, $"ip address delete {OnLink}; umount /mnt");
    }

    private async Task<bool> TryAsync(string what, Func<Task> action)
    {
        try
        {
            await action();
            return true;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _failures.Add($"{what}: {error}");
            cluster.Room.Log($"FAILED: {_failures[^1]}");
            await cluster.LogServicesAsync();
            return false;
        }
    }
}
