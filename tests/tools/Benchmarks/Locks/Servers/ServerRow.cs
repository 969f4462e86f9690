using System.Globalization;
using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>Locks taken and released by client processes with a lock each.</summary>
/// <param name="Server">Whose locks.</param>
/// <param name="Kind">How they were taken.</param>
/// <param name="Clients">How many clients.</param>
/// <param name="PairsPerSecond">Of all clients together.</param>
/// <param name="P50Us">The median of the clients' medians for one pair.</param>
/// <param name="P99Us">The greatest of their 99th percentiles.</param>
internal sealed record ServerRow(
    string Server,
    [property: JsonConverter(typeof(JsonStringEnumConverter<ClientKind>))] ClientKind Kind,
    int Clients,
    double PairsPerSecond,
    double P50Us,
    double P99Us)
{
    public string ToText() => string.Create(
        CultureInfo.InvariantCulture,
        $"{"lockd",-9} {Server,-32} {Clients,3} clients {PairsPerSecond,8:0} pairs/s   p50 {P50Us:0} us, p99 {P99Us:0} us\n");

    /// <summary>The slowest node against Redis, for each number of clients.</summary>
    public static IEnumerable<Verdict> Judge(IReadOnlyList<ServerRow> rows)
    {
        foreach (ServerRow redis in rows.Where(row => row.Kind == ClientKind.Redis))
        {
            double Slowest(ClientKind kind) =>
                rows.Where(row => row.Kind == kind && row.Clients == redis.Clients).Min(row => row.PairsPerSecond);
            double wanted = redis.Clients == 1 ? 1.2 : 2;
            double times = Slowest(ClientKind.Lockd) / redis.PairsPerSecond;
            double timesUnawaited = Slowest(ClientKind.Lockd) / Slowest(ClientKind.RedisUnawaited);
            yield return new Verdict(
                $"lockd on the slowest node with {redis.Clients} clients, times Redis",
                string.Create(CultureInfo.InvariantCulture, $">= {wanted:0.0}"),
                string.Create(CultureInfo.InvariantCulture, $"{times:0.00}; {timesUnawaited:0.00} if DEL is not awaited"),
                times >= wanted);
        }
    }
}
