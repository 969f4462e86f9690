using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Spectre.Console;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl watch</c>: the status, drawn anew whenever something happens.</summary>
internal sealed class WatchCommand(CommonOptions common, CliConsole console)
{
    private readonly DurationOption _interval = new("--interval")
    {
        Description = "Maximum time between refreshes.",
        DefaultValueFactory = _ => 2,
        Min = 0.1,
        Max = 3600,
    };

    private readonly LiveScreen _screen = new(console);
    private string _shown = "";
    private string _key = "";
    private string _shownAt = "";
    private bool _isLost;

    public Command Build()
    {
        var command = new Command("watch", "Show the status and keep it up to date; stop with Ctrl-C. Without a terminal, print it again on each change.") { _interval };
        command.SetAction(RunAsync);
        return command;
    }

    private static string Now => DateTime.UtcNow.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        TimeSpan interval = _interval.Read(result);
        bool json = result.GetValue(common.Json);
        using ApiClient api = common.Connect(result, console);
        using var changes = new ChangeListener(api);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);

        // The first answer decides whether there is anything to watch: a wrong endpoint is told at once.
        await LookAsync(api, json, cancellation).ConfigureAwait(false);
        Task listening = changes.ListenAsync(end.Token);
        try
        {
            while (true)
            {
                await changes.WaitAsync(interval, cancellation).ConfigureAwait(false);
                try
                {
                    await LookAsync(api, json, cancellation).ConfigureAwait(false);
                }
                catch (CliException error)
                {
                    await LostAsync(error.Message, json).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl-C is how watching ends.
            return ExitCode.Ok;
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await listening.ConfigureAwait(false);
        }
    }

    private async Task LookAsync(ApiClient api, bool json, CancellationToken cancellation)
    {
        (ClusterDocument cluster, string text) = await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        string key = JsonSerializer.Serialize(cluster.WithoutRunningValues() with { Position = "" }, AnswerJson.Of(ApiJson.Default.ClusterDocument));
        bool isNew = key != _key || _isLost;
        (_key, _isLost, _shownAt) = (key, false, Now);
        if (json)
        {
            await PrintAsync(text, isNew).ConfigureAwait(false);
            return;
        }

        _shown = Render(screen => StatusScreen.Write(screen, cluster));
        if (console.Interactive)
        {
            await _screen.DrawAsync($"{_shownAt}, stop with Ctrl-C\n{_shown}").ConfigureAwait(false);
        }
        else
        {
            await PrintAsync($"--- {_shownAt}\n{_shown}", isNew).ConfigureAwait(false);
        }
    }

    private async Task LostAsync(string why, bool json)
    {
        if (console.Interactive && !json)
        {
            string head = Render(screen => screen.WriteLine($"{Now}: {Words.Safe(why)}\nTrying again. Last known status, from {_shownAt}:"));
            await _screen.DrawAsync(head + _shown).ConfigureAwait(false);
        }
        else if (!_isLost)
        {
            await console.Error.WriteLineAsync($"{Now}: {Words.Safe(why)} Trying again.").ConfigureAwait(false);
        }

        _isLost = true;
    }

    /// <summary>As lines that fit the terminal.</summary>
    private string Render(Action<IAnsiConsole> write)
    {
        using var writer = new StringWriter { NewLine = "\n" };
        write((console with { Out = writer }).Rich());
        return writer.ToString();
    }

    private async Task PrintAsync(string text, bool isNew)
    {
        if (isNew)
        {
            await console.Out.WriteLineAsync(text).ConfigureAwait(false);
            await console.Out.FlushAsync().ConfigureAwait(false);
        }
    }
}
