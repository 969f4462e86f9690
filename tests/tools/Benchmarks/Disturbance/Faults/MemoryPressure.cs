using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Drops the pages of one daemon's program every two seconds, while its disk is slow to bring them back.</summary>
internal static class MemoryPressure
{
    public static async Task<string> RunAsync(Rig rig, double seconds)
    {
        int daemon = rig.DaemonOf(rig.Layout.Nodes);
        using ReadThrottle throttle = new(daemon, rig.Folder);
        long lockedKb = Mappings(daemon, rig.ProgramFolder).Sum(mapping => mapping.LockedKb);
        long droppedKb = 0;
        for (int round = 0; round < seconds / 2; round++)
        {
            List<Mapping> before = Mappings(daemon, rig.ProgramFolder);
            before.ForEach(mapping => NativeMethods.TryPageOut(daemon, mapping.Start, mapping.End));
            droppedKb += before.Zip(Mappings(daemon, rig.ProgramFolder), (was, now) => was.ResidentKb - now.ResidentKb).Sum();
            foreach (string path in Directory.GetFiles(rig.ProgramFolder))
            {
                using SafeFileHandle file = File.OpenHandle(path);
                NativeMethods.DropCache(file);
            }

            await rig.WaitAsync(2);
        }

        return Effect.Require(droppedKb > 0 || lockedKb > 0, $"{droppedKb} kB were dropped, {lockedKb} kB are locked");
    }

    /// <summary>The mappings of the files in a folder (proc_pid_smaps(5)); none once the process has exited.</summary>
    private static List<Mapping> Mappings(int process, string folder)
    {
        List<Mapping> mappings = [];
        try
        {
            string[]? range = null;
            long residentKb = 0;
            foreach (string line in File.ReadLines($"/proc/{process}/smaps"))
            {
                string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
                if (!words[0].EndsWith(':'))
                {
                    range = line.Contains(folder, StringComparison.Ordinal) ? words[0].Split('-') : null;
                }
                else if (words[0] == "Rss:")
                {
                    residentKb = long.Parse(words[1], CultureInfo.InvariantCulture);
                }
                else if (words[0] == "Locked:" && range is [string start, string end])
                {
                    long lockedKb = long.Parse(words[1], CultureInfo.InvariantCulture);
                    mappings.Add(new Mapping(Convert.ToInt64(start, 16), Convert.ToInt64(end, 16), residentKb, lockedKb));
                }
            }
        }
        catch (IOException)
        {
            // Its node was fenced.
        }

        return mappings;
    }

    private sealed record Mapping(long Start, long End, long ResidentKb, long LockedKb);
}
