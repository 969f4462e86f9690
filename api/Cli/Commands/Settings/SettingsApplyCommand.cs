using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Export;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Cli.Commands.Settings;

/// <summary><c>clusterctl settings apply</c>.</summary>
internal sealed class SettingsApplyCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string> _file = new("--file", "-f")
    {
        Description = "The settings (YAML), as 'clusterctl export' prints them.",
        Required = true,
        HelpName = "FILE",
    };

    private readonly Option<bool> _dry = new("--dry-run", "-n") { Description = "Change nothing; show what would change." };
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command("apply", "Make the settings match a file. Those that it lacks return to their defaults.")
        {
            _file, _dry, _who,
        };
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private static SettingsValues Read(string path)
    {
        var errors = new ConfigErrors(path);
        var root = new YamlMap(ExportFile.Read(path, ExportFile.Settings), "", errors);
        (YamlMap all, string[] sections) = root.FreeMap(ExportFile.Settings, errors);
        root.Close();
        List<string> changes = [];
        foreach (string section in sections)
        {
            changes.AddRange(all.StringMap(section).Select(pair => $"{section}.{pair.Key}={pair.Value}"));
        }

        if (changes.Count == 0 && !errors.Any)
        {
            // An empty or truncated file must not read as "reset everything".
            root.Error(ExportFile.Settings, "is missing or empty; 'clusterctl export settings' shows the form");
        }

        errors.ThrowIfAny();
        return SettingText.Parse(changes);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        SettingsValues wanted = Read(result.GetRequiredValue(_file));
        string who = CommonOptions.Who(result, _who, console);
        using ApiClient api = common.Connect(result, console);
        (SettingsDocument present, _) = await api
            .GetAsync("/v1/settings?consistency=linearizable", ApiJson.Default.SettingsDocument, cancellation)
            .ConfigureAwait(false);
        bool isDry = result.GetValue(_dry);
        var change = new SettingsChangeDocument(isDry, [], present);
        string text = JsonSerializer.Serialize(change, ApiJson.Default.SettingsChangeDocument);
        if (SettingsKeys.Differences(ExportDocument.Explicit(present.Given), wanted).Count > 0)
        {
            string[] lacking =
                [.. SettingsKeys.Differences(present.Given, wanted).Where(each => each.To is null).Select(each => each.Key)];
            (change, text) = await api.SendAsync(
                HttpMethod.Patch,
                $"/v1/settings?dryRun={(isDry ? "true" : "false")}",
                new SettingsChangeRequest { Who = who, BasedOn = present.Version, Set = wanted, Reset = lacking },
                ApiJson.Default.SettingsChangeRequest,
                ApiJson.Default.SettingsChangeDocument,
                cancellation).ConfigureAwait(false);
        }

        common.Show(result, console, text, () => SettingsScreen.Write(console.Rich(), change));
        return ExitCode.Ok;
    }
}
