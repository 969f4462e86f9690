using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Doctor;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl doctor</c>: looks for what will hurt later, on every node that can be reached from here.</summary>
internal sealed class DoctorCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<bool> _problems = new("--problems") { Description = "Only serious findings and warnings." };
    private readonly MatchOption _match = new("Besides the endpoint, ask only the nodes with this name.");
    private readonly Option<bool> _all = new("--all") { Description = "Do not summarize a cluster of more than 32 nodes." };

    public Command Build()
    {
        var command = new Command(
            "doctor", "Check every node whose API is reachable from here for current and upcoming problems, and suggest fixes. Exits with 4 on any serious finding or warning.")
        {
            _problems, _match, _all,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        Examination examination = await new Examiner(api, url => common.Connect(url, result, console))
            .ExamineAsync(result.GetValue(_match), cancellation).ConfigureAwait(false);
        DoctorDocument document = Diagnosis.Of(examination);
        if (result.GetValue(_problems))
        {
            document = document with { Findings = [.. document.Findings.Where(each => each.Severity >= Severity.Warning)] };
        }

        if (result.GetValue(common.Json))
        {
            console.Out.WriteLine(JsonSerializer.Serialize(document, DoctorJson.Default.DoctorDocument));
        }
        else if (examination.Cluster.IsLarge() && !result.GetValue(_all))
        {
            DoctorScreen.WriteSummary(console.Rich(), document, examination.Cluster.Nodes.Select(node => node.Name));
        }
        else
        {
            DoctorScreen.Write(console.Rich(), document);
        }

        return document.Healthy ? ExitCode.Ok : ExitCode.NotHealthy;
    }
}
