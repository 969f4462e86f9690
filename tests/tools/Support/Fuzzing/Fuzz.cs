using System.Diagnostics;
using System.Globalization;

namespace Cluster.Tests.Support.Fuzzing;

/// <summary>Runs a target as a test. <c>./cluster fuzz</c> passes its options in the environment.</summary>
public static class Fuzz
{
    /// <summary>Tries so many inputs, and goes on for <c>CLUSTER_FUZZ_SECONDS</c>.</summary>
    /// <exception cref="BrokenPromiseException">An input broke a rule.</exception>
    public static FuzzReport Run(IFuzzTarget target, int executions, Action<string> log)
    {
        int seed = Number("CLUSTER_FUZZ_SEED") ?? 1;
        int seconds = Number("CLUSTER_FUZZ_SECONDS") ?? 0;
        var search = new FuzzSearch(target, seed)
        {
            First = Environment.GetEnvironmentVariable("CLUSTER_FUZZ_INPUT") is { } hex ? [Convert.FromHexString(hex)] : [],
        };
        var clock = Stopwatch.StartNew();
        FuzzReport report = search.Run(done => done < executions || clock.Elapsed.TotalSeconds < seconds);
        log($"{target.Name}, seed {seed}: {report}");
        return report.Failure is null ? report : throw new BrokenPromiseException(report.Failure);
    }

    /// <summary>The result, or null if the decoder refuses its input with the exception that it documents.</summary>
    public static T? UnlessRefused<T, TRefusal>(Func<T?> decode)
        where T : class
        where TRefusal : Exception
    {
        try
        {
            return decode();
        }
        catch (TRefusal)
        {
            return null;
        }
    }

    private static int? Number(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
