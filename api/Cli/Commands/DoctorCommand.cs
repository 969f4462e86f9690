using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Doctor;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl doctor</c>: looks for what will hurt later, on every node that can be reached from here.</summary>
internal sealed class DoctorCommand(CommonOptions common, CliConsole console)
{
    public Command Build()
    {
        var command = new Command(
            "doctor", "Check every node whose API is reachable from here for current and upcoming problems, and suggest fixes. Exits with 4 on any serious finding or warning.");
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        Examination examination = await new Examiner(api, url => common.Connect(url, result, console)).ExamineAsync(cancellation).ConfigureAwait(false);
        DoctorDocument document = Diagnosis.Of(examination);
        if (result.GetValue(common.Json))
        {
            await console.Out.WriteLineAsync(JsonSerializer.Serialize(document, DoctorJson.Default.DoctorDocument)).ConfigureAwait(false);
        }
        else
        {
            DoctorScreen.Write(console.Rich(), document);
        }

        return document.Healthy ? ExitCode.Ok : ExitCode.NotHealthy;
    }
}
