using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Server.Cluster;

/// <summary>A forecast in words, which the command, the page and the warnings share.</summary>
internal static class ForecastText
{
    public static string Summary(string node, FailureForecastDocument forecast)
    {
        string time = forecast.AboutMs is { } ms ? $" after about {SilenceText.Seconds(1000 * ((ms + 999) / 1000))}" : "";
        string by = forecast.Executor is null ? "" : $" by {forecast.Executor}";
        string?[] parts =
        [
            forecast.Lost == node ? null : $"{node} continues without {forecast.Lost}",
            forecast.Devices.Count > 0
                ? $"{forecast.Lost} is fenced{by} with {string.Join(" and ", forecast.Devices)}{time}"
                : null,
            .. forecast.Services.Where(each => each.Destination is not null)
                .Select(each => $"service {each.Name} moves to {each.Destination}"),
            forecast.Outcome == ForecastOutcomes.FailsOver ? null : Trouble(forecast),
            forecast is { Outcome: ForecastOutcomes.FailsOver, Devices.Count: 0 } ? "nothing waits for a fence" : null,
            .. Obstacles(forecast).Select(each => each.Remedy).Distinct(),
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    /// <summary>What does not fail over, and why.</summary>
    public static string Trouble(FailureForecastDocument forecast) => !forecast.KeepsQuorum
        ? $"there is no quorum: {forecast.Obstacle?.Reason}"
        : string.Join("; ", Obstacles(forecast).Select(obstacle => $"{Victims(forecast, obstacle)}: {obstacle.Reason}"));

    private static IEnumerable<FailoverObstacleDocument> Obstacles(FailureForecastDocument forecast) => forecast.Services
        .Select(service => service.Obstacle).Prepend(forecast.Obstacle).OfType<FailoverObstacleDocument>().Distinct();

    private static string Victims(FailureForecastDocument forecast, FailoverObstacleDocument obstacle)
    {
        ServiceForecastDocument[] hit = [.. forecast.Services.Where(service => service.Obstacle == obstacle)];
        string services = $"{(hit.Length == 1 ? "service" : "services")} {LargeCluster.Few([.. hit.Select(each => each.Name)])}";
        if (forecast.Obstacle == obstacle)
        {
            return hit.Length == 0 ? "what it holds waits for an operator" : $"its locks and {services} wait for an operator";
        }

        string ending = hit.Length == 1 ? "s" : "";
        return hit[0].Outcome == ForecastOutcomes.Stops ? $"{services} stop{ending}" : $"{services} wait{ending} for an operator";
    }
}
