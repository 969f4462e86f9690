using System.Globalization;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>The Python client and the lock of redis-py, in turns, with a new name for each lock.</summary>
internal static class PythonRounds
{
    // Debian's modules are for Debian's Python.
    private const string Python = "/usr/bin/python3";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    /// <summary>No rows if Redis or redis-py is not installed.</summary>
    public static async Task<List<ServerRow>> RunAsync(LocksOptions options, string lockdSocket, string? redisSocket)
    {
        List<ServerRow> rounds = [];
        if (redisSocket is null || !Directory.Exists("/usr/lib/python3/dist-packages/redis"))
        {
            return rounds;
        }

        for (int round = 0; round < (options.Quick ? 1 : 5); round++)
        {
            rounds.Add(await MeasureAsync(new("Python client, new names", ClientKind.Python, lockdSocket), options.Each / 2));
            rounds.Add(await MeasureAsync(new("redis-py, new names", ClientKind.RedisPy, redisSocket), options.Each / 2));
        }

        return rounds;
    }

    private static async Task<ServerRow> MeasureAsync(ClientTarget target, TimeSpan duration)
    {
        string[] arguments =
        [
            $"PYTHONPATH={RepositoryLayout.Root}/api/Python",
            Python,
            "-B",
            $"{RepositoryLayout.Root}/tests/tools/Benchmarks/Locks/Servers/python_client.py",
            target.Kind == ClientKind.RedisPy ? "redis" : "lockd",
            target.Address,
            LocalCluster.UserSpaceSpace,
            duration.TotalSeconds.ToString(CultureInfo.InvariantCulture),
        ];
        ProcessResult result = await ProcessRunner.RunAsync("/usr/bin/env", arguments, s_limit + duration);
        double[] numbers = result.ExitCode == 0
            ? [.. result.Output.Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))]
            : throw new InvalidOperationException($"{target.Name} has failed: {result}");
        return new ServerRow(target.Name, target.Kind, 1, numbers[0], numbers[1], numbers[2]);
    }
}
