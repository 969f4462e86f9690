// A web service that runs on every node, with a job that runs once in each period and a leader.
// It needs the package Cluster.Locks.Hosting, and in the setting Journal the path of a file that all nodes share.
using System.Globalization;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddClusterLocks().AddHostedService<Job>().AddHostedService<Dispatcher>();

WebApplication app = builder.Build();
app.MapHealthChecks("/ready");
app.MapGet("/leader", async (ILockSpace locks, CancellationToken aborted) =>
    (await new Election(locks, "dispatcher").GetLeaderAsync(aborted))?.Value ?? "none");
app.Run();

// The lock keeps runs from overlapping. Only the journal, which stands for a database, keeps a period from running twice.
internal sealed class Job(ClusterLocks locks, IConfiguration settings, ILogger<Job> log) : BackgroundService
{
    private const int PeriodSeconds = 2;

    private readonly string _journal = settings["Journal"] ?? throw new InvalidOperationException("set Journal to a shared file");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(PeriodSeconds));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                // Null: another node has the job. An outage throws instead.
                await using HeldLock? held = await locks.TryLockAsync("job", TimeSpan.Zero, stoppingToken);
                if (held is not null)
                {
                    using var ending = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, held.Lost);
                    await RunDuePeriodsAsync(held.Token, ending.Token);
                }
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                log.LogWarning("The job did not run here, and the next run catches up: {Reason}", e.Message);
            }
        }
    }

    private async Task RunDuePeriodsAsync(FencingToken token, CancellationToken ending)
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds() / PeriodSeconds;
        string? last = File.Exists(_journal) ? File.ReadLines(_journal).LastOrDefault() : null;
        long done = last is null ? now - 1 : long.Parse(last.Split(' ')[0], CultureInfo.InvariantCulture);
        for (long period = done + 1; period <= now; period++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), ending); // The work.
            await File.AppendAllTextAsync(_journal, $"{period} {token.Value}\n", CancellationToken.None);
        }
    }
}

internal sealed class Dispatcher(ILockSpace locks, ILogger<Dispatcher> log) : LeaderService(locks, "dispatcher", log)
{
    protected override Task LeadAsync(FencingToken token, CancellationToken ending) => Task.Delay(Timeout.Infinite, ending);
}
