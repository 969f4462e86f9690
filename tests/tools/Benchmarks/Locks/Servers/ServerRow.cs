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
        $"{"lockd",-9} {Server,-42} {Clients,3} clients {PairsPerSecond,8:0} pairs/s   p50 {P50Us:0} us, p99 {P99Us:0} us\n");

    /// <summary>lockd against Redis for each number of clients: on new names, and then the slowest node on one name.</summary>
    public static IEnumerable<Verdict> Judge(IReadOnlyList<ServerRow> rows)
    {
        foreach (ServerRow redis in rows.Where(row => row.Kind is ClientKind.Redis or ClientKind.RedisNewNames))
        {
            double Slowest(ClientKind kind) =>
                rows.Where(row => row.Kind == kind && row.Clients == redis.Clients).Min(row => row.PairsPerSecond);
            (string what, ClientKind own, ClientKind unawaited, double wanted) = redis.Kind == ClientKind.RedisNewNames
                ? ("new names", ClientKind.LockdNewNames, ClientKind.RedisUnawaitedNewNames, redis.Clients == 1 ? 0.48 : 0.65)
                : ("the slowest node", ClientKind.Lockd, ClientKind.RedisUnawaited, redis.Clients == 1 ? 1.2 : 2);
            double times = Slowest(own) / redis.PairsPerSecond;
            double timesUnawaited = Slowest(own) / Slowest(unawaited);
            yield return new Verdict(
                $"lockd on {what} with {redis.Clients} clients, times Redis",
                string.Create(CultureInfo.InvariantCulture, $">= {wanted:0.0#}"),
                string.Create(CultureInfo.InvariantCulture, $"{times:0.00}; {timesUnawaited:0.00} if DEL is not awaited"),
                times >= wanted);
        }
    }
}
