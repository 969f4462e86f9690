using System.CommandLine;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl locks [SPACE]</c>: what lock spaces wait for, who holds what, and who waits for whom.</summary>
internal sealed class LocksCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string?> _space = new("space") { Description = "Only this lock space.", HelpName = "SPACE", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string?> _resource = new("--resource") { Description = "The locks on this resource.", HelpName = "NAME" };
    private readonly Option<bool> _resources = new("--resources") { Description = "All resources that have locks." };
    private readonly Option<bool> _contended = new("--contended") { Description = "The resources with waiting requests." };
    private readonly Option<bool> _orphaned = new("--orphaned") { Description = "The resources with locks whose owner is gone." };
    private readonly Option<bool> _waits = new("--waits") { Description = "The wait-for graph: which lock waits for which." };
    private readonly Option<int> _limit = new("--limit") { Description = "Maximum number of resources.", HelpName = "N", DefaultValueFactory = _ => 100 };
    private readonly Option<string?> _after = new("--after") { Description = "Continue from the cursor that the previous page printed.", HelpName = "PLACE" };

    public Command Build()
    {
        var command = new Command("locks", "Show lock spaces: what they wait for, holders and waiters with their processes, and who waits for whom.")
        {
            _space, _resource, _resources, _contended, _orphaned, _waits, _limit, _after,
        };
        command.Validators.Add(result =>
        {
            int views = new Option[] { _resource, _resources, _contended, _orphaned, _waits }.Count(option => result.GetResult(option) is { Implicit: false });
            if (views > 1)
            {
                result.AddError("--resource, --resources, --contended, --orphaned and --waits are different views; choose one.");
            }
            else if (views == 1 && result.GetValue(_space) is null)
            {
                result.AddError("This option needs a lock space: clusterctl locks SPACE. 'clusterctl locks' lists them.");
            }
        });
        command.SetAction(RunAsync);
        command.Subcommands.Add(new EndSessionCommand(common, console).Build());
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        string path = result.GetValue(_space) is { } space ? $"/v1/locks/{Uri.EscapeDataString(space)}" : "/v1/locks";

        async Task ShowAsync<T>(string at, JsonTypeInfo<T> kind, Action<T> screen)
        {
            // Of resources there may be millions: they are shown a page at a time.
            (T document, string text) = at.Contains("/resources", StringComparison.Ordinal)
                ? await api.GetAsync(at, kind, cancellation).ConfigureAwait(false)
                : await api.GetListAsync(at, kind, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => screen(document));
        }

        if (path == "/v1/locks")
        {
            await ShowAsync(path, ApiJson.Default.LockSpaceList, list => LocksScreen.Write(console.Rich(), list.Spaces)).ConfigureAwait(false);
        }
        else if (result.GetValue(_waits))
        {
            await ShowAsync($"{path}/waits", ApiJson.Default.LockWaitList, list => LocksScreen.Write(console.Rich(), list)).ConfigureAwait(false);
        }
        else if (QueryOf(result) is { } query)
        {
            await ShowAsync($"{path}/resources?{query}", ApiJson.Default.LockResourceList, list => LocksScreen.Write(console.Rich(), list)).ConfigureAwait(false);
        }
        else
        {
            await ShowAsync(path, ApiJson.Default.LockSpaceDocument, one => LocksScreen.Write(console.Rich(), one)).ConfigureAwait(false);
        }

        return ExitCode.Ok;
    }

    private string? QueryOf(ParseResult result)
    {
        string? which = result.GetValue(_resource) is { } name ? $"name={Uri.EscapeDataString(name)}"
            : result.GetValue(_resources) ? "only=used"
            : result.GetValue(_contended) ? "only=contended"
            : result.GetValue(_orphaned) ? "only=orphaned"
            : null;
        string after = result.GetValue(_after) is { } place ? $"&cursor={Uri.EscapeDataString(place)}" : "";
        return which is null ? null : string.Create(CultureInfo.InvariantCulture, $"{which}&limit={result.GetValue(_limit)}{after}");
    }
}
