using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Recovery;
using Cluster.Recovery;

namespace Cluster.Api.Cli.Commands.Recovery;

/// <summary><c>clusterctl recover DIR</c>: the majority is lost for good, and the cluster goes on from the data folder of one survivor.</summary>
internal sealed class RecoverCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _directory = new("DIR") { Description = "The data folder of the most up-to-date survivor. Its daemon must be stopped." };

    private readonly Option<string[]> _compare = new("--compare")
    {
        Description = "Another survivor's data folder, or a copy of it: refuse if that one is more up to date. May be repeated.",
        HelpName = "DIR",
    };

    private readonly Option<bool> _check = new("--check", "--dry-run") { Description = "Change nothing; show the folder's contents and the values to compare with other survivors." };

    private readonly Option<bool> _force = new("--force") { Description = "Continue even if another node's daemon responds." };

    private readonly Option<bool> _allStopped = new("--all-stopped")
    {
        Description =
            "Confirm that every other node is off, has rebooted or was stopped cleanly. Their locks are released without "
            + "a fence, and they rejoin by themselves.",
    };

    private readonly Option<ulong> _after = new("--after")
    {
        Description =
            "The recovery number that the cluster's last 'restore' or 'recover' printed. Required if it was recovered or "
            + "restored since this folder was in use; otherwise numbers and tokens repeat.",
        HelpName = "NUMBER",
    };

    private readonly Option<string?> _who = CommonOptions.WhoOption();

    private readonly Option<string?> _yes = new("--yes") { Description = "Confirm with the cluster's name instead of a prompt.", HelpName = "CLUSTER" };

    public Command Build()
    {
        var command = new Command(
            "recover",
            "Offline: recover from one survivor after a majority of the voters is permanently lost. It becomes the only voter. What the lost nodes held is released only when they are proven stopped.")
        {
            _directory, _compare, _check, _force, _allStopped, _after, _who, _yes,
        };
        command.SetAction((result, cancellation) => OfflineGuard.RunAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string directory = result.GetRequiredValue(_directory);
        SurvivorReport[] reports = [SurvivorFolder.Look(directory), .. (result.GetValue(_compare) ?? []).Select(SurvivorFolder.Look)];
        SurvivorReport own = reports[0];
        bool json = result.GetValue(common.Json);
        bool only = result.GetValue(_check);
        if (only || !json)
        {
            console.Out.WriteLine(
                json ? JsonSerializer.Serialize(reports, RecoveryJson.Default.SurvivorReportArray) : string.Join(Environment.NewLine, reports.Select(SurvivorScreen.Of)));
        }

        Compare(own, reports);
        if (only)
        {
            return ExitCode.Ok;
        }

        bool allStopped = result.GetValue(_allStopped);
        if (allStopped && result.GetValue(_force))
        {
            throw new CliException(ExitCode.Usage, "--all-stopped can't be used with --force: stop clusterd on all nodes first.");
        }

        await RequireLostAsync(own, result.GetValue(_force), cancellation).ConfigureAwait(false);
        string who = CommonOptions.Who(result, _who, console);
        ulong after = result.GetValue(_after);
        await TypedConfirmation.AskAsync(
            console, own.Cluster, SurvivorScreen.Warning(own, after, allStopped),
            OfflineGuard.IsConfirmed(result.GetValue(_yes), own.Cluster),
            cancellation, "the cluster's name").ConfigureAwait(false);
        ulong mark = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        SurvivorRecovery done = SurvivorFolder.Recover(directory, who, mark, DateTimeOffset.UtcNow, after, allStopped);
        console.Out.WriteLine(json
            ? JsonSerializer.Serialize(done, RecoveryJson.Default.SurvivorRecovery)
            : SurvivorScreen.Of(own, done, allStopped));
        return ExitCode.Ok;
    }

    private static void Compare(SurvivorReport own, SurvivorReport[] reports)
    {
        foreach (SurvivorReport other in reports)
        {
            if (other.Cluster != own.Cluster)
            {
                throw new CliException(ExitCode.Usage, $"{other.Directory} belongs to cluster {other.Cluster}, {own.Directory} to {own.Cluster}.");
            }

            if (own.KnowsLessThan(other))
            {
                throw new CliException(ExitCode.Refused, $"{other.Name} is more up to date than {own.Name}: recover {other.Directory}, and give {own.Name} an empty data folder.");
            }
        }
    }

    /// <summary>What can be seen from here that speaks against it.</summary>
    private static async Task RequireLostAsync(SurvivorReport own, bool force, CancellationToken cancellation)
    {
        if (own.InUseBy is { } process)
        {
            throw new CliException(ExitCode.Refused, $"clusterd runs on {own.Directory} (process {process}): stop it first, with the lock managers: systemctl stop lockd clusterd");
        }

        if (own.IsOnlyVoter)
        {
            throw new CliException(ExitCode.Refused, $"{own.Name} is already the only voter, so it needs no recovery: start clusterd on it.");
        }

        IReadOnlyList<string> running = await SurvivorFolder.FindRunningAsync(own.Directory, cancellation).ConfigureAwait(false);
        if (running.Count > 0 && !force)
        {
            throw new CliException(
                ExitCode.Refused,
                $"These nodes respond: {string.Join(", ", running)}. If they are part of a majority, the cluster is still running, and {own.Name} only has to reach it. Otherwise stop clusterd there first: those nodes "
                    + "must rejoin with empty data folders, unless you give --all-stopped. --force continues anyway.");
        }
    }
}
