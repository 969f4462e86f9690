using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl upgrade</c>: shows, holds and releases the feature level.</summary>
internal sealed class UpgradeCommand(CommonOptions common, CliConsole console)
{
    private static readonly TimeSpan s_raiseTimeout = TimeSpan.FromSeconds(30);

    public Command Build() =>
        new("upgrade", "Hold the feature level while you try a new release, and finalize the upgrade afterwards.")
        {
            Status(), Hold(), Finish(),
        };

    private static async Task<UpgradeDocument> ReadAsync(ApiClient api, CancellationToken cancellation)
    {
        (ClusterDocument cluster, _) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        return UpgradeProgress.Of(cluster);
    }

    private static async Task<UpgradeDocument> PostAsync(ApiClient api, string verb, string who, CancellationToken cancellation)
    {
        (UpgradeDocument upgrade, _) = await api.PostAsync(
            $"/v1/upgrade/{verb}",
            new UpgradeRequest { Who = who },
            ApiJson.Default.UpgradeRequest,
            ApiJson.Default.UpgradeDocument,
            null,
            cancellation).ConfigureAwait(false);
        return upgrade;
    }

    private Command Status()
    {
        var command = new Command("status", "Show the feature level, and what keeps it from rising.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            return await ShowAsync(result, await ReadAsync(api, cancellation).ConfigureAwait(false)).ConfigureAwait(false);
        });
        return command;
    }

    private Command Hold()
    {
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command(
            "hold", "Keep the feature level, so that nodes can go back. Run this before the last node is upgraded.")
        {
            who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            string by = CommonOptions.Who(result, who, console);
            using ApiClient api = common.Connect(result, console);
            UpgradeDocument upgrade = await PostAsync(api, "hold", by, cancellation).ConfigureAwait(false);
            return await ShowAsync(result, upgrade).ConfigureAwait(false);
        });
        return command;
    }

    private Command Finish()
    {
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("finalize", "End the hold, and wait for the feature level to rise. No node can go back then.")
        {
            who, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            string by = CommonOptions.Who(result, who, console);
            using ApiClient api = common.Connect(result, console);
            UpgradeDocument upgrade = await PostAsync(api, "finalize", by, cancellation).ConfigureAwait(false);
            long started = Stopwatch.GetTimestamp();
            while (upgrade.FeatureLevel < upgrade.TargetLevel)
            {
                if (Stopwatch.GetElapsedTime(started) > s_raiseTimeout)
                {
                    throw new CliException(
                        ExitCode.Refused,
                        $"The hold has ended, but the level has not risen yet: {UpgradeText.Of(upgrade)}. It needs quorum, and "
                            + "waits for a daemon that restarts and for the startup grace; see 'clusterctl status'.");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(200), cancellation).ConfigureAwait(false);
                upgrade = await ReadAsync(api, cancellation).ConfigureAwait(false);
            }

            return await ShowAsync(result, upgrade).ConfigureAwait(false);
        });
        return command;
    }

    private async Task<int> ShowAsync(ParseResult result, UpgradeDocument upgrade)
    {
        await console.Out.WriteLineAsync(result.GetValue(common.Json)
            ? JsonSerializer.Serialize(upgrade, AnswerJson.Of(ApiJson.Default.UpgradeDocument))
            : UpgradeText.Of(upgrade)).ConfigureAwait(false);
        return ExitCode.Ok;
    }
}
