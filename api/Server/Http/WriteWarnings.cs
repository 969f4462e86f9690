using Cluster.Api.Cli.Http;
using Cluster.Api.Server.Cluster;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Http;

/// <summary>Has the answer to a write name each service that it stops, and each failover that it ends (L10).</summary>
internal sealed class WriteWarnings(RequestDelegate next)
{
    /// <summary>The answers about a drain, a maintenance and a leave have a field for their warning.</summary>
    public static bool MayEndFailover(Command command) => command
        is { DeviceConfigure: not null } or { DeviceRemove: not null } or { TopologyConfigure: not null }
        or { SettingsChange: not null } or { ServiceWrite: not null } or { FenceOpen: not null } or { DrillOpen: not null }
        or { NodeConfigure: { Draining: false, Maintenance: false } };

    /// <summary>Null if the command stops no service and ends no failover.</summary>
    public static async Task<string?> OfAsync(Command command, ICluster cluster, CancellationToken cancellation) =>
        (await cluster.ForecastAsync(new() { Write = command }, cancellation).ConfigureAwait(false)).Plan?.Warning;

    public Task InvokeAsync(HttpContext context)
    {
        if (DryRun.IsWrite(context.Request.Method))
        {
            List<string> warnings = context.RequestServices.GetRequiredService<ClusterWriter>().Warnings;
            context.Response.OnStarting(() =>
            {
                if (warnings.Count > 0 && context.Response.StatusCode < StatusCodes.Status400BadRequest)
                {
                    string text = string.Join(". ", warnings.Distinct());
                    context.Response.Headers[ApiClient.WarningHeader] = Uri.EscapeDataString(text);
                }

                return Task.CompletedTask;
            });
        }

        return next(context);
    }
}
