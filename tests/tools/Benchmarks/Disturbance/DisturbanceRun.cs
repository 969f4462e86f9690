namespace Cluster.Benchmarks.Disturbance;

/// <summary>Measures the chosen parts into a report, each row on a new cluster.</summary>
internal sealed class DisturbanceRun(DisturbanceOptions options, DisturbanceReport report, CancellationToken cancellation)
    : IDisposable
{
    private readonly SemaphoreSlim _running = new(options.Parallel);

    /// <summary>Only a start takes much CPU. Many at once would disturb the clusters that are being measured.</summary>
    private readonly SemaphoreSlim _starting = new(2);

    private IEnumerable<string> Systems => new[] { DisturbanceOptions.Ours, DisturbanceOptions.Theirs }
        .Where(system => system == DisturbanceOptions.Ours ? options.Has(system) : report.Corosync is not null);

    public async Task RunAsync()
    {
        ILookup<bool, (Scenario Scenario, string System)> rows = Scenario.Table(options)
            .Where(scenario => options.Has(scenario.Part))
            .SelectMany(scenario => Systems.Select(system => (scenario, system)))
            .ToLookup(row => row.scenario.RunsAlone);

        // The random part takes longest, so it starts first.
        Task random = options.Has("random") && options.Has(DisturbanceOptions.Ours) ? RandomAsync() : Task.CompletedTask;
        await AddAsync(rows[false].Select(row => RowAsync(row.Scenario, row.System)).ToList());
        await random;
        await AddAsync(rows[true].Select(row => RowAsync(row.Scenario, row.System)));
        if (report.Random is { } made)
        {
            made.Rounds.Where(round => !round.Cost!.Survived).ToList().ForEach(round => Print(round, "random: "));
            Print($"{made.Rounds.Count} random pauses and cuts", DisturbanceOptions.Ours, $"{made.Cost}", $"seed {made.Seed}");
        }

        foreach (string system in options.Has("failover") ? Systems : [])
        {
            await FailoverAsync(FailoverRow.PowerOff, system);
            await FailoverAsync(FailoverRow.Hang, system);
        }
    }

    public void Dispose()
    {
        _running.Dispose();
        _starting.Dispose();
    }

    private static void Print(DisturbanceRow row, string prefix = "") =>
        Print(prefix + row.Disturbance, row.System, row.Cost?.ToString() ?? "does not apply", row.Effect);

    private static void Print(string what, string system, string result, string detail) =>
        Console.WriteLine($"{what,-41} {system,-9} {result,-25} {detail}");

    /// <summary>Lets the cluster run undisturbed, so that the next fault falls anywhere between two heartbeats.</summary>
    private static Task RestAsync(Rig rig) => rig.WaitAsync(1 + Random.Shared.NextDouble());

    private static async Task<DisturbanceRow> DisturbAsync(Rig rig, Scenario scenario, string system)
    {
        await RestAsync(rig);
        string effect = await scenario.RunAsync(rig);
        Cost cost = await rig.CostAsync();
        if (rig is OwnRig && scenario.MustBeSurvived && !cost.Survived)
        {
            rig.KeepsFolder = true;
            effect += $"; logs are in {rig.Folder}";
        }

        return new DisturbanceRow(scenario.Part, scenario.Name, system, cost, effect);
    }

    private async Task AddAsync(IEnumerable<Task<DisturbanceRow?>> rows)
    {
        foreach (Task<DisturbanceRow?> next in rows)
        {
            if (await next is { } row)
            {
                report.Rows.Add(row);
                Print(row);
            }
        }
    }

    private async Task<DisturbanceRow?> RowAsync(Scenario scenario, string system)
    {
        if (system == DisturbanceOptions.Theirs && scenario.OursOnly is { } reason)
        {
            return new DisturbanceRow(scenario.Part, scenario.Name, system, Cost: null, reason);
        }

        DisturbanceRow? row = null;
        await WithRigAsync(scenario.Name, system, scenario.Layout, async rig => row = await DisturbAsync(rig, scenario, system));
        return row;
    }

    private async Task RandomAsync()
    {
        Random random = new(options.Seed);
        Scenario[] plan = [.. Enumerable.Range(0, options.Quick ? 4 : 100).Select(_ => Scenario.Draw(random))];
        var rounds = new DisturbanceRow?[plan.Length];
        int clusters = options.Quick ? 1 : Math.Clamp(options.Parallel / 3, 1, 10);
        async Task DisturbFromAsync(Rig rig, int first)
        {
            string? stall = null;
            for (int i = first; i < plan.Length && stall is null; i += clusters)
            {
                rounds[i] = await DisturbAsync(rig, plan[i], DisturbanceOptions.Ours);
                stall = rounds[i]?.Cost?.Stall;
            }
        }

        await Task.WhenAll(Enumerable.Range(0, clusters).Select(first =>
            WithRigAsync("random", DisturbanceOptions.Ours, new Layout(), rig => DisturbFromAsync(rig, first))));
        report.Random = new RandomRow(options.Seed, plan.Length, [.. rounds.OfType<DisturbanceRow>()]);
    }

    private async Task FailoverAsync(string fault, string system)
    {
        List<double> ms = [];
        for (int i = 0; i < (options.Quick ? 1 : 3); i++)
        {
            await WithRigAsync(fault, system, new Layout(), async rig =>
            {
                await RestAsync(rig);
                TimeSpan time = await rig.FailOverAsync(fault == FailoverRow.Hang ? rig.Hang : rig.PowerOff);
                ms.Add(Math.Round(time.TotalMilliseconds));
            });
        }

        if (ms.Count > 0)
        {
            report.Failovers.Add(new FailoverRow(fault, system, ms));
            string verb = system == DisturbanceOptions.Ours ? "grants" : "notices";
            Print($"{fault} of a follower", system, $"{verb} after {ms.Max()} ms", $"each: {string.Join(' ', ms)}");
        }
    }

    /// <summary>Never throws: a failure goes into the report, and the other rows go on.</summary>
    private async Task WithRigAsync(string what, string system, Layout layout, Func<Rig, Task> measure)
    {
        await _running.WaitAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await using Rig rig = await StartAsync(system, layout);
            if (rig is OwnRig own)
            {
                report.ToleranceMs = own.ToleranceMs;
            }

            await measure(rig);
        }
        catch (Exception failure)
        {
            lock (report.Failures)
            {
                report.Failures.Add($"{what}, {system}: {failure.Message}");
            }
        }
        finally
        {
            _running.Release();
        }
    }

    private async Task<Rig> StartAsync(string system, Layout layout)
    {
        await _starting.WaitAsync(cancellation);
        Rig? rig = null;
        try
        {
            rig = system == DisturbanceOptions.Ours
                ? new OwnRig(layout, options.Tolerance, cancellation)
                : new RivalRig(layout, cancellation);
            await rig.StartAsync();
            return rig;
        }
        catch when (rig is not null)
        {
            await rig.DisposeAsync();
            throw;
        }
        finally
        {
            _starting.Release();
        }
    }
}
