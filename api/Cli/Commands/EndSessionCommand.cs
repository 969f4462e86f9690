using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl locks end-session SPACE</c>: ends a client process's sessions with lockd.</summary>
internal sealed class EndSessionCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _space = new("space") { Description = "The lock space.", HelpName = "SPACE" };

    private readonly Option<string> _node =
        new("--node") { Description = "The node on which the process runs.", HelpName = "NODE", Required = true };

    private readonly Option<int> _process =
        new("--process") { Description = "The client process.", HelpName = "PID", Required = true };

    private readonly Option<int?> _session =
        new("--session") { Description = "Only this session. Default: all sessions of the process.", HelpName = "N" };

    private readonly Option<string?> _resource = new("--resource")
    {
        Description = "Only the sessions that use this resource. A Python client loses only those locks. Ignored before 0.9.0.",
        HelpName = "NAME",
    };

    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command(
            "end-session",
            "End a process's sessions with lockd. Its waiting requests are given up; its locks pass on when it releases them or "
            + "exits. Exits with 1 if no session matches.")
        {
            _space, _node, _process, _session, _resource, _who, new DryRunOption(),
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        api.ActAs(CommonOptions.WhoIfNamed(result, _who, console));
        string space = result.GetRequiredValue(_space);
        string path = $"/v1/locks/{Uri.EscapeDataString(space)}/sessions"
            + $"?node={Uri.EscapeDataString(result.GetRequiredValue(_node))}&process={result.GetValue(_process)}"
            + (result.GetValue(_session) is { } session ? $"&session={session}" : "")
            + (result.GetValue(_resource) is { } resource ? $"&name={Uri.EscapeDataString(resource)}" : "");
        (LockSessionsEndedDocument done, string text) =
            await api.DeleteAsync(path, ApiJson.Default.LockSessionsEndedDocument, cancellation).ConfigureAwait(false);
        string words = result.GetValue(_resource) is { } name && done is { Ended: > 0, Missing: null }
            ? $"Sessions that have lost '{name}': {done.Ended}. A lock passes on when the process releases it or exits."
            : Describe(done, space);
        console.Out.WriteLine(result.GetValue(common.Json) ? text : words);
        return done is { Ended: > 0, Missing: null } ? ExitCode.Ok : ExitCode.Refused;
    }

    private static string Describe(LockSessionsEndedDocument done, string space) => done switch
    {
        { Missing: { } missing } => $"Sessions ended: {done.Ended}. No response from the member on {string.Join("; ", missing)}",
        { Ended: 0 } => $"No session matches. 'clusterctl locks {space} --resources' lists processes and sessions.",
        { Held: 0 } => $"Sessions ended: {done.Ended}.",
        _ => $"Sessions ended: {done.Ended}. Locks still held: {done.Held}, until the process releases them or exits.",
    };
}
