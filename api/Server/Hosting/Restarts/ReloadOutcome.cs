using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;

namespace Cluster.Api.Server.Hosting;

/// <summary>Asks a daemon that has restarted in place whether it serves, and with which configuration.</summary>
internal static class ReloadOutcome
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(15);

    /// <summary>Writes what has failed. A part that is optional fails no reload.</summary>
    /// <returns>Whether the daemon serves with the configuration.</returns>
    public static async Task<bool> ReportAsync(DaemonConfiguration configuration, TextWriter errors)
    {
        if (await ReadAsync(configuration.Api.Socket).ConfigureAwait(false) is not { } status)
        {
            await errors.WriteLineAsync($"clusterd has restarted and kept its members, but does not answer on "
                + $"{configuration.Api.Socket}; its log shows whether it went back to its former configuration")
                .ConfigureAwait(false);
            return false;
        }

        bool isReloaded = true;
        foreach (AttentionDocument item in status.Attention.Where(item => item.Subject == status.AnsweredBy))
        {
            isReloaded &= item.Cause != AttentionCauses.ReloadFailed;
            string? kind = item.Cause switch
            {
                AttentionCauses.ReloadFailed => "The reload has failed, and the members are kept",
                AttentionCauses.ArchiveFailed or AttentionCauses.TelemetryFailed or AttentionCauses.HookFailed
                    or AttentionCauses.ApiNotListening => "warning",
                _ => null,
            };
            if (kind is not null)
            {
                await errors.WriteLineAsync(Words.Safe($"{kind}: {item.Problem}; {item.Remedy}")).ConfigureAwait(false);
            }
        }

        return isReloaded;
    }

    private static async Task<ClusterDocument?> ReadAsync(string socket)
    {
        using var api = new ApiClient(Cli.Http.Endpoint.Parse($"unix:{socket}"), new(null, null, null));
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < s_timeout;)
        {
            try
            {
                return (await api.GetAsync("/v1/cluster?own=true", ApiJson.Default.ClusterDocument, CancellationToken.None)
                    .ConfigureAwait(false)).Document;
            }
            catch (CliException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50)).ConfigureAwait(false);
            }
        }

        return null;
    }
}
