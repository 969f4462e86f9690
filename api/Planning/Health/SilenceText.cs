using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Planning;

/// <summary>Silences, as the status, the log and clusterctl write them.</summary>
public static class SilenceText
{
    /// <summary>Such as <c>6 s</c> or <c>2.4 s</c>.</summary>
    public static string Seconds(long ms) => string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0:0.#} s");

    /// <summary>Such as <c>silent for 2.4 s (6 s allowed), likely cause: pause</c>.</summary>
    public static string Of(NearMissDocument miss) =>
        $"silent for {Seconds(miss.SilentMs)} ({(miss.AllowedMs is { } allowed ? $"{Seconds(allowed)} allowed" : "no limit")}), "
        + $"likely cause: {miss.Cause}";
}
