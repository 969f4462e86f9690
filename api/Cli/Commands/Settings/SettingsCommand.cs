using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Settings;

/// <summary><c>clusterctl settings show|set|apply|history</c>.</summary>
internal sealed class SettingsCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        Command show = Show("show", "Show the effective settings, and which are set explicitly.");
        var command = Show("settings", "Show and change the cluster-wide settings.");
        command.Add(show);
        command.Add(Set());
        command.Add(new SettingsApplyCommand(common, console).Build());
        command.Add(History());
        return command;
    }

    private Command Show(string name, string description)
    {
        var command = new Command(name, description);
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (SettingsDocument settings, string text) = await api.GetAsync("/v1/settings", ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => SettingsScreen.Write(console.Rich(), settings));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Set()
    {
        Argument<string[]> changes = new("change")
        {
            Description = "Values to set, named as in the configuration file: timing.lease=900ms quorum.twoNode=true. timing.leaseMs=900 works too.",
            HelpName = "KEY=VALUE",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Option<string[]> reset = new("--reset")
        {
            Description = "Reset a key, or a section such as timing, to the profile's or the release's default; may be repeated.",
            HelpName = "KEY",
        };
        Option<bool> dry = new("--dry-run", "-n") { Description = "Change nothing; show what would change, or why it would be refused." };
        Option<ulong?> basedOn = new("--based-on") { Description = "Refuse unless this is the current version of the settings.", HelpName = "VERSION" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("set", "Change settings on all nodes at once, without a restart. The resulting settings are validated as a whole.")
        {
            changes, reset, dry, basedOn, who,
        };
        command.SetAction(async (result, cancellation) =>
        {
            var body = new SettingsChangeRequest
            {
                Who = CommonOptions.Who(result, who, console),
                BasedOn = result.GetValue(basedOn),
                Set = result.GetValue(changes) is { Length: > 0 } given ? SettingText.Parse(given) : null,
                Reset = result.GetValue(reset) is { Length: > 0 } keys ? [.. keys.Select(key => SettingsKeys.Canonical(key) ?? key)] : null,
            };
            if (body is { Set: null, Reset: null })
            {
                throw new CliException(ExitCode.Usage, "Nothing to change. Give KEY=VALUE or --reset KEY; 'clusterctl settings show' lists the keys.");
            }

            using ApiClient api = common.Connect(result, console);
            (SettingsChangeDocument change, string text) = await api.SendAsync(
                HttpMethod.Patch,
                $"/v1/settings?dryRun={(result.GetValue(dry) ? "true" : "false")}",
                body,
                ApiJson.Default.SettingsChangeRequest,
                ApiJson.Default.SettingsChangeDocument,
                cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => SettingsScreen.Write(console.Rich(), change));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command History()
    {
        var command = new Command("history", "Show who changed which settings and when, as far back as events are retained.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (SettingsHistory history, string text) = await api.GetListAsync("/v1/settings/history", ApiJson.Default.SettingsHistory, cancellation).ConfigureAwait(false);
            if (result.GetValue(common.Json))
            {
                console.Out.WriteLine(text);
                return ExitCode.Ok;
            }

            Screen.Table(
                console.Rich(),
                ["version", "at (UTC)", "by", "changes"],
                history.Changes.Select(entry => new[]
                {
                    entry.Version.ToString(CultureInfo.InvariantCulture),
                    entry.At.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
                    entry.Who,
                    entry.Changes.Count == 0 ? "none" : string.Join(", ", entry.Changes.Select(SettingsScreen.Line)),
                }));
            return ExitCode.Ok;
        });
        return command;
    }
}
