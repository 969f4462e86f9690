using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Kernel.Failover.Tests;

/// <summary>Compares what the writers logged on the host with what the file system holds; returns the violations.</summary>
internal static class LoadAudit
{
    /// <summary>Every value up to the final one was written once. A dead writer's last try may count.</summary>
    public static IEnumerable<string> Counter(IReadOnlyList<string> logs, long final)
    {
        ILookup<long, long> done = logs.SelectMany(Done).ToLookup(value => value);
        HashSet<long> doubtful = [.. logs.SelectMany(log => Numbers(log, "try ").Except(Done(log)))];
        foreach (IGrouping<long, long> writes in done.Where(writes => writes.Count() > 1 || writes.Key > final))
        {
            yield return writes.Key > final ? $"the increment to {writes.Key} is lost" : $"{writes.Key} was written twice";
        }

        for (long value = 1; value <= final; value++)
        {
            if (!done.Contains(value) && !doubtful.Contains(value))
            {
                yield return $"no writer counted to {value}";
            }
        }
    }

    /// <summary>Every file that was synced has its content.</summary>
    /// <param name="folder">The writer's folder in the guests.</param>
    /// <param name="log">The writer's log.</param>
    /// <param name="sums">The output of <c>sha256sum *</c> in the folder.</param>
    public static IEnumerable<string> Files(string folder, string log, string sums)
    {
        HashSet<string> found = [.. sums.Split('\n')];
        return Done(log).Where(number => !found.Contains(Sum(folder, number))).Select(number => $"{folder}/{number} is lost");
    }

    /// <summary>The line of <c>sha256sum</c> for a file of <c>locker files</c>.</summary>
    public static string Sum(string folder, long number)
    {
        string content = string.Concat(Enumerable.Repeat($"{folder}/{number}\n", (int)(number % 5 * 100) + 1));
        return $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(content)))}  {number}";
    }

    /// <summary>The writes that fsync acknowledged.</summary>
    public static IEnumerable<long> Done(string log) => Numbers(log, "did ");

    private static IEnumerable<long> Numbers(string log, string prefix) => log.Split('\n')[..^1]
        .Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
        .Select(line => long.Parse(line.AsSpan(prefix.Length), CultureInfo.InvariantCulture));
}
