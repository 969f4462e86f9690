using Cluster.Tests.Support;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>Takes new machines to the state in which a round begins.</summary>
internal sealed class Installation(Room room)
{
    private const int LimitSeconds = 90;
    private const int MinMoves = 5;

    /// <summary>Returns the node to work on, which runs the service, and the fault's target.</summary>
    /// <exception cref="TimeoutException">The cluster did not get there.</exception>
    public async Task<(Machine Worked, Machine Target)> RunAsync()
    {
        Cell cell = room.Plan.Cell;
        Machine first = room.Machines[0];
        Machine[] workers = [.. room.Members.Where(machine => !machine.IsArbiter)];
        foreach (Machine machine in room.Members)
        {
            await InsistAsync(first, room.AddDevice(machine));
        }

        await UntilAsync("each node's lock", () => workers.All(each => room.Read().Has(each.Name, $"use {each.Name}")));
        string file = Path.Combine(room.Folder, "services.yaml");
        string script = Machine.Script("service.sh");
        string policy = cell.Work switch
        {
            Work.UnmetCondition => $"conditions: [{{ name: proxy, check: [/bin/bash, \"{script}\", condition] }}]",
            Work.ServiceRetry => "restarts: 0",
            _ => "",
        };
        await File.WriteAllTextAsync(file, $"""
            services:
              {Journal.Service}:
                resources:
                  - name: writer
                    start: [/bin/bash, "{script}", start]
                    stop: [/bin/bash, "{script}", stop]
                    check: [/bin/bash, "{script}", check]
                {policy}

            """);
        await InsistAsync(first, $"clusterctl service apply -f {file} --wait --timeout 30");

        Machine leader = await LeaderAsync();
        Machine[] followers = [.. workers.Where(each => each != leader).OrderBy(each => room.Plan.Draw(each.Name, 0, 1000))];
        Machine worked = cell.WorksOnLeader ? leader : followers[0];
        if (!room.Read().Has(worked.Name, $"use {Journal.Service}"))
        {
            await InsistAsync(first, $"clusterctl service move {Journal.Service} {worked.Name} --wait --timeout 30");
        }

        foreach (Machine machine in room.Members)
        {
            // A BMC's "off" is evidence only after another node has seen it report "on".
            await InsistAsync(room.Members.First(each => each != machine), $"clusterctl device probe bmc-{machine.Name}");
        }

        if (room.Plan.HasSlowLink)
        {
            await UntilAsync("enough locks to be packed", () => workers.All(each => room.Read().Has(each.Name, "warm")));
            if (!await Room.WithinAsync(LimitSeconds, async () => await room.CountMovesAsync() >= MinMoves))
            {
                throw new TimeoutException($"waited {LimitSeconds} s for {MinMoves} resources to move");
            }
        }

        await InsistAsync(leader, "clusterctl readiness");
        await Task.WhenAll(room.Members.Select(machine => InsistAsync(machine, "clusterctl status")));
        if (cell.Work == Work.ColdStart)
        {
            await InsistAsync(leader, "clusterctl shutdown --yes");
            await UntilAsync("the daemons to exit", () => room.Members.All(each => each.ProcessOf(Machine.Daemon) is null));
            foreach (Machine machine in room.Members)
            {
                machine.Flag(Works.KeptOff, true);
                machine.SwitchOff();
            }
        }

        room.Say($"{leader.Name} leads, and {worked.Name} is worked on");
        return (worked, cell.Target switch
        {
            Target.Leader => leader,
            Target.Bystander => room.Members.FirstOrDefault(each => each.IsArbiter) ?? followers[1],
            Target.BystanderOfLeader => followers[0],
            _ => worked,
        });
    }

    private static async Task UntilAsync(string what, Func<bool> condition)
    {
        if (!await Room.WithinAsync(LimitSeconds, condition))
        {
            throw new TimeoutException($"waited {LimitSeconds} s for {what}");
        }
    }

    /// <summary>In the matrix the leader carries work, so an arbiter that leads is restarted.</summary>
    private async Task<Machine> LeaderAsync()
    {
        for (int tries = 0; tries < 30; tries++)
        {
            Machine? leader = await room.LeaderAsync();
            if (leader is { IsArbiter: false })
            {
                return leader;
            }

            if (leader is not null)
            {
                await InsistAsync(leader, "systemctl stop clusterd");
                await InsistAsync(leader, "systemctl start clusterd");
            }

            await Task.Delay(2000);
        }

        throw new TimeoutException("no node but the arbiter became the leader");
    }

    private async Task InsistAsync(Machine machine, string command)
    {
        ProcessResult? result = null;
        if (!await Room.WithinAsync(LimitSeconds, async () =>
            (result = await machine.RunAsync(command, TimeSpan.FromSeconds(LimitSeconds))) is { ExitCode: 0 }))
        {
            throw new TimeoutException($"'{command}' kept failing on {machine.Name}: {result?.Output}{result?.Error}");
        }
    }
}
