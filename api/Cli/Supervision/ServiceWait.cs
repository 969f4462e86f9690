using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Supervision;

/// <summary>Waits until a service is as operators have asked.</summary>
internal static class ServiceWait
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);

    public static string PathOf(string name) => $"/v1/services/{Uri.EscapeDataString(name)}";

    public static string StateOf(ServiceDocument service) => service.Unmanaged == true ? "unmanaged" : Words.Of(service.State);

    public static string Describe(ServiceDocument service) => Words.Safe(
        $"{service.Name} is {StateOf(service)}{(service.Node is null ? "" : $" on {service.Node}")}"
        + $"{(service.Detail is null ? "" : $": {service.Detail}")}.");

    /// <exception cref="CliException">It has failed, has missed its target, or has not settled in time.</exception>
    public static async Task<(ServiceDocument Service, string Text)> UntilSettledAsync(
        ApiClient api, string name, string? target, TimeSpan timeout, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            (ServiceDocument service, string text) =
                await api.GetAsync(PathOf(name), ApiJson.Default.ServiceDocument, cancellation).ConfigureAwait(false);
            ServiceDefinition wish = service.Definition;
            bool isManaged = wish.Unmanaged != true;
            ServiceCondition? own = ServiceEdits.ReportOfHolder(service);
            bool isRunning = isManaged && service.State == ServiceState.Running && own?.Incomplete != true;
            if (service.Unmanaged == true
                || (wish.Enabled ? isRunning && service.Node == (target ?? service.Node) : service.State == ServiceState.Stopped))
            {
                return (service, text);
            }

            if (wish.Enabled && isRunning && service.Reports.Any(report => report.Condition.HeldRound >= wish.Round))
            {
                throw new CliException(
                    ExitCode.Refused, $"{Describe(service)} It did not start on {target}; see 'clusterctl status'.");
            }

            if (isManaged && (service.State == ServiceState.Failed
                || (service.State == ServiceState.Running && own is { Incomplete: true, Problem: not null })))
            {
                throw new CliException(ExitCode.Refused, Describe(service));
            }

            if (Stopwatch.GetElapsedTime(start) > timeout)
            {
                throw new CliException(
                    ExitCode.Refused, $"After {timeout.TotalSeconds:0} s, {Describe(service)} The request stays in force.");
            }

            await Task.Delay(s_poll, cancellation).ConfigureAwait(false);
        }
    }
}
