using System.Diagnostics;
using System.Globalization;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Runner;

/// <summary><c>sweep.sh</c>: what a run has started ends with it, and nothing else does.</summary>
public sealed class SweepTests
{
    // Each prints its id: a child, a detached process without variables, a paused one, and one that ignores SIGTERM.
    private const string Run = """
        unset CLUSTER_TEST_MARK
        source "$1"
        idle='echo $$; exec sleep 600'
        sh -c "$idle" &
        setsid --fork env -i PATH="$PATH" sh -c "$idle"
        setsid --fork sh -c 'echo $$; kill -STOP $$; exec sleep 600'
        setsid --fork bash -c "source '$1'; trap '' TERM; $idle"
        read -r
        """;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_leaves_no_process_behind_and_spares_another_run(bool isKilled)
    {
        using Process run = Start(), other = Start();
        using StreamWriter input = run.StandardInput, otherInput = other.StandardInput;
        (int[] own, int[] others) = (await IdsAsync(run), await IdsAsync(other));

        if (isKilled)
        {
            run.Kill();
        }
        else
        {
            input.Close();
        }

        await Eventually.Holds(() => !own.Any(Lives), "the run's processes to end");
        Assert.All(others, id => Assert.True(Lives(id)));
    }

    private static Process Start() =>
        Process.Start(new ProcessStartInfo("bash", ["-c", Run, "run", $"{RepositoryLayout.Root}/tests/tools/sweep.sh"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    private static async Task<int[]> IdsAsync(Process run)
    {
        int[] ids = new int[4];
        for (int at = 0; at < ids.Length; at++)
        {
            string? line = await Eventually.Ends(run.StandardOutput.ReadLineAsync(), "a process to start");
            ids[at] = int.Parse(line!, CultureInfo.InvariantCulture);
        }

        return ids;
    }

    private static bool Lives(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1][0] is not ('Z' or 'X');
        }
        catch (IOException)
        {
            return false;
        }
    }
}
