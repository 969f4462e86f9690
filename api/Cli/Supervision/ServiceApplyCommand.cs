using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Export;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Supervision;

/// <summary><c>clusterctl service apply</c>.</summary>
internal sealed class ServiceApplyCommand(CommonOptions common, CliConsole console)
{
    private const string DryRun = "?dryRun=true";

    private readonly Option<string> _file = new("--file", "-f")
    {
        Description = "The services (YAML). Those that it does not name stay as they are.",
        Required = true,
        HelpName = "FILE",
    };

    // Not a DryRunOption, which ends a command at its first write.
    private readonly Option<bool> _dry = new("--dry-run", "-n")
    {
        Description = "Change nothing; validate, and list what would be stopped, started or moved.",
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Change the resources of a service that may be running. What only the former ones would stop is left. "
            + "Also overrule an agent's validate-all, and the findings that services or units disturb each other.",
    };

    private readonly Option<bool> _wait = new("--wait") { Description = "Wait until the services run, or have failed." };
    private readonly DurationOption _timeout = NodeOptions.Timeout();
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command("apply", "Define or change the services of a file, for the whole cluster. New ones start.")
        {
            _file, _dry, _force, _wait, _timeout, _who,
        };
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string path = result.GetRequiredValue(_file);
        SortedDictionary<string, ServiceSpec> services = ServiceFile.Of(ExportFile.Read(path, ExportFile.Services), path);
        var request = new ServiceRequest { Who = CommonOptions.Who(result, _who, console), Force = result.GetValue(_force) };
        (bool isDry, bool isJson) = (result.GetValue(_dry), result.GetValue(common.Json));
        using ApiClient api = common.Connect(result, console);
        var answers = await ApplyAsync(api, services, request, isDry, cancellation).ConfigureAwait(false);
        List<string> lines = services.Count == 0 ? ["The file has no services. Nothing was changed."] : [];
        foreach ((ServiceChange change, _) in answers)
        {
            string name = change.Service.Name;
            foreach (string warning in change.Warnings)
            {
                console.Error.WriteLine(Words.Safe($"warning: {name}: {warning}"));
            }

            string deed = change.Created ? "created" : "changed";
            lines.Add(!change.Changed ? $"{name} is unchanged." : isDry ? $"{name} would be {deed}." : $"{name} was {deed}.");
            lines.AddRange((change.Plan ?? []).Where(step => isDry || step.Split(' ')[0] is "stop" or "restart")
                .Select(step => $"  The cluster {(isDry ? "would" : "will")} {step}."));
        }

        if (!isDry && result.GetValue(_wait))
        {
            foreach (string name in services.Keys)
            {
                (ServiceDocument service, _) = await ServiceWait
                    .UntilSettledAsync(api, name, null, _timeout.Read(result), cancellation).ConfigureAwait(false);
                lines.Add(ServiceWait.Describe(service));
            }
        }

        string json = $"[{string.Join(',', answers.Select(answer => answer.Text))}]";
        console.Out.WriteLine(isJson ? json : Words.Lines(lines));
        return ExitCode.Ok;
    }

    private static async Task<List<(ServiceChange Change, string Text)>> ApplyAsync(
        ApiClient api,
        SortedDictionary<string, ServiceSpec> services,
        ServiceRequest request,
        bool isDry,
        CancellationToken cancellation)
    {
        // The supervisors are asked about one service after the other.
        api.Deadline = TimeSpan.FromSeconds(40) * Math.Max(1, services.Count);
        try
        {
            (ServiceChangeList list, string text) = await api.SendAsync(
                HttpMethod.Post,
                $"/v1/services{(isDry ? DryRun : "")}",
                new ServiceApplyRequest { Who = request.Who, Force = request.Force, Services = services },
                ApiJson.Default.ServiceApplyRequest,
                ApiJson.Default.ServiceChangeList,
                cancellation).ConfigureAwait(false);
            return [.. list.Changes.Zip(JsonElement.Parse(text).GetProperty("changes").EnumerateArray().Select(at => $"{at}"))];
        }
        catch (CliException error) when (error.ProblemType == ProblemTypes.MethodNotAllowed)
        {
            // A daemon before 0.10.0 takes one service at a time. All are tried first, so that a mistake in one changes none.
            var tried = await PutAllAsync(api, services, request, DryRun, cancellation).ConfigureAwait(false);
            RefuseShared([.. tried.Select(answer => answer.Change)], request.Force == true);
            return isDry ? tried : await PutAllAsync(api, services, request, "", cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>A dry run compares a service only with those that exist, and not with the others of its file.</summary>
    private static void RefuseShared(ServiceChange[] changes, bool isForced)
    {
        string[] problems =
        [
            .. changes.SelectMany((change, at) =>
                from other in changes[..at].Select(each => each.Service)
                from fault in SharedResources.Between(
                    change.Service.Definition.Spec, other.Name, other.Definition.Spec, change.Unique)
                select $"Service '{change.Service.Name}': {fault.Problem}."),
            .. changes.SelectMany((change, at) =>
                from other in changes[..at]
                where !isForced && (change.Created || other.Created)
                from problem in Interference.Between(
                    change.Service.Name, change.Service.Definition.Spec, other.Service.Name, other.Service.Definition.Spec)
                select $"Service '{change.Service.Name}': {problem}."),
        ];
        if (problems.Length > 0)
        {
            throw new CliException(ExitCode.Refused, Words.Safe($"{string.Join(' ', problems)} Nothing was applied."));
        }
    }

    private static async Task<List<(ServiceChange Change, string Text)>> PutAllAsync(
        ApiClient api,
        SortedDictionary<string, ServiceSpec> services,
        ServiceRequest request,
        string query,
        CancellationToken cancellation)
    {
        List<(ServiceChange Change, string Text)> answers = [];
        foreach ((string name, ServiceSpec spec) in services)
        {
            answers.Add(await api.SendAsync(
                HttpMethod.Put,
                $"/v1/services/{name}{query}",
                request with { Service = spec },
                ApiJson.Default.ServiceRequest,
                ApiJson.Default.ServiceChange,
                cancellation).ConfigureAwait(false));
        }

        return answers;
    }
}
