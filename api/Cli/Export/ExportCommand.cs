using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Export;

/// <summary><c>clusterctl export</c>.</summary>
internal sealed class ExportCommand(CommonOptions common, CliConsole console)
{
    private const string Newest = "?consistency=linearizable";

    private readonly Argument<string?> _part = new("part")
    {
        Description = "Only one part: settings, devices or services.",
        HelpName = "PART",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Command Build()
    {
        _part.AcceptOnlyFromAmong(ExportFile.Settings, ExportFile.Devices, ExportFile.Services);
        var command = new Command("export", "Print settings, fence devices and services as a file to apply, without secrets.")
        {
            _part,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        string? part = result.GetValue(_part);
        ExportDocument export = new();
        if (part is null or ExportFile.Settings)
        {
            (SettingsDocument settings, _) =
                await api.GetAsync("/v1/settings" + Newest, ApiJson.Default.SettingsDocument, cancellation).ConfigureAwait(false);
            export.AddSettings(settings.Given);
        }

        if (part is null or ExportFile.Devices)
        {
            ClusterFencing fencing = await ClusterFencing.ReadAsync(api, who: "", cancellation).ConfigureAwait(false);
            export.AddFencing(fencing.Layout, fencing.Nodes);
            export.Warnings.AddRange(
                fencing.LocalDevices.Select(name => $"device {name} is left out: a node's configuration file defines it"));
        }

        if (part is null or ExportFile.Services)
        {
            (ServiceList list, _) =
                await api.GetAsync("/v1/services" + Newest, ApiJson.Default.ServiceList, cancellation).ConfigureAwait(false);
            export.AddServices(list.Services);
        }

        foreach (string warning in export.Warnings.Distinct())
        {
            console.Error.WriteLine(Words.Safe($"warning: {warning}"));
        }

        string text =
            result.GetValue(common.Json) ? export.Root.ToJsonString() : string.Join('\n', ExportFile.Lines(export.Root));
        console.Out.WriteLine(text);
        return ExitCode.Ok;
    }
}
