using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl purge-orphans SPACE</c>: gives up locks that were kept though their owner is gone.</summary>
internal sealed class PurgeOrphansCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _space = new("space") { Description = "The lock space.", HelpName = "SPACE" };
    private readonly Option<string?> _resource = new("--resource") { Description = "Only orphans on this resource.", HelpName = "NAME" };
    private readonly Option<string?> _node = new("--node") { Description = "Only orphans kept by this node's lockd.", HelpName = "NODE" };
    private readonly Option<int?> _process = new("--process") { Description = "Only orphans left by this process.", HelpName = "PID" };
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command("purge-orphans", "Release persistent locks whose owner is gone, so that others can lock the resources.")
        {
            _space, _resource, _node, _process, _who, new DryRunOption(),
        };
        command.Validators.Add(result =>
        {
            if (!new Option[] { _resource, _node, _process }.Any(option => result.GetResult(option) is { Implicit: false }))
            {
                result.AddError("Select the orphans with --resource, --node or --process. clusterctl locks SPACE --orphaned lists them.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        api.ActAs(CommonOptions.WhoIfNamed(result, _who, console));
        (string Name, string? Value)[] chosen =
        [
            ("name", result.GetValue(_resource)),
            ("node", result.GetValue(_node)),
            ("process", result.GetValue(_process)?.ToString(CultureInfo.InvariantCulture)),
        ];
        string query = string.Join('&', chosen.Where(each => each.Value is not null).Select(each => $"{each.Name}={Uri.EscapeDataString(each.Value!)}"));
        (LockPurgeDocument done, string text) = await api.DeleteAsync(
            $"/v1/locks/{Uri.EscapeDataString(result.GetValue(_space)!)}/orphans?{query}", ApiJson.Default.LockPurgeDocument, cancellation).ConfigureAwait(false);
        if (result.GetValue(common.Json))
        {
            console.Out.WriteLine(text);
        }
        else
        {
            console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{done.Purged} orphans released"));
            foreach (string member in done.Missing ?? [])
            {
                console.Out.WriteLine($"No response from the member on {member}");
            }
        }

        return done.Missing is null ? ExitCode.Ok : ExitCode.Refused;
    }
}
