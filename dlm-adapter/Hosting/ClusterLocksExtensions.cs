using System.Globalization;
using Cluster.Locks.Contract;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Cluster.Locks;

/// <summary>Adds locks to a host.</summary>
public static class ClusterLocksExtensions
{
    private const string Section = "ClusterLocks";
    private const string CheckName = "cluster-locks";

    /// <summary>
    /// Adds one <see cref="ClusterLocks"/>, also as <see cref="ILockSpace"/> unless there is one, and the health check
    /// "cluster-locks" with the tag "ready". Options come from the configuration's section "ClusterLocks", and a bad one fails
    /// the host's start.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets options after the configuration has.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddClusterLocks(
        this IServiceCollection services, Action<ClusterLocksOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        OptionsBuilder<ClusterLocksOptions> options = services.AddOptions<ClusterLocksOptions>();
        if (!services.Any(each => each.ServiceType == typeof(ClusterLocksHealthCheck)))
        {
            options.Configure<IServiceProvider>(Read).Validate(Check).ValidateOnStart();
            services.TryAddSingleton(provider => new ClusterLocks(
                provider.GetRequiredService<IOptions<ClusterLocksOptions>>().Value,
                provider.GetService<ILogger<ClusterLocks>>()));
            services.TryAddSingleton<ILockSpace>(provider => provider.GetRequiredService<ClusterLocks>());
            services.AddSingleton(provider => new ClusterLocksHealthCheck(provider.GetRequiredService<ILockSpace>()));
            services.AddHealthChecks().Add(new HealthCheckRegistration(
                CheckName,
                provider => provider.GetRequiredService<ClusterLocksHealthCheck>(),
                failureStatus: null,
                tags: ["ready"]));
        }

        if (configure is not null)
        {
            options.Configure(configure);
        }

        return services;
    }

    // The constructor has the rules, throws with the reason, and opens nothing.
    private static bool Check(ClusterLocksOptions options)
    {
        new ClusterLocks(options).Dispose();
        return true;
    }

    // By hand, so that a misspelt key is an error: it would otherwise select another lock space in silence.
    private static void Read(ClusterLocksOptions options, IServiceProvider services)
    {
        foreach (IConfigurationSection setting in services.GetService<IConfiguration>()?.GetSection(Section).GetChildren() ?? [])
        {
            switch (setting.Key.ToUpperInvariant())
            {
                case "SPACE":
                    options.Space = setting.Value;
                    break;
                case "SOCKETPATH":
                    options.SocketPath = setting.Value;
                    break;
                case "CONNECTTIMEOUT":
                    options.ConnectTimeout = TimeSpan.TryParse(setting.Value, CultureInfo.InvariantCulture, out TimeSpan span)
                        && setting.Value.Contains(':', StringComparison.Ordinal)
                        ? span
                        : throw Invalid($"{setting.Path} is '{setting.Value}'; write a time such as 00:00:30");
                    break;
                default:
                    throw Invalid($"{setting.Path} is no setting; use Space, SocketPath or ConnectTimeout");
            }
        }
    }

    private static OptionsValidationException Invalid(string complaint) =>
        new(Options.DefaultName, typeof(ClusterLocksOptions), [complaint]);
}
