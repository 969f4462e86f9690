using System.CommandLine;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Setup;

/// <summary><c>clusterctl init</c>. Works on files; needs no daemon and no network.</summary>
internal sealed class InitCommand(CommonOptions common, CliConsole console)
{
    private readonly InitArguments _arguments = new();

    private readonly Option<string?> _file = new("--file", "-f")
    {
        Description = "Read the cluster's description (YAML) from this file, instead of from the arguments.",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _settings = new("--set")
    {
        Description = "An initial setting, such as quorum.twoNode=true or timing.profile=wan; may be repeated.",
        HelpName = "KEY=VALUE",
    };

    private readonly Option<string?> _out = new("--out", "-o")
    {
        Description = "The folder to create; nothing is overwritten. Default: the cluster's name.",
        HelpName = "DIR",
    };

    private readonly Option<string?> _authority = new("--ca")
    {
        Description = "Sign with the CA in this folder, instead of creating one.",
        HelpName = "DIR",
    };

    private readonly Option<string?> _daemon = DaemonCheck.Option();

    public Command Build()
    {
        var command = new Command(
            "init", "Create a new cluster's CA, and a share for each node with its certificate and configuration.");
        _arguments.AddTo(command);
        Array.ForEach<Option>([_settings, _file, _out, _authority, _daemon], command.Add);
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string? file = result.GetValue(_file);
        if (file is not null && _arguments.AreGiven(result))
        {
            throw new CliException(
                ExitCode.Usage, "--file describes the whole cluster. Besides it, give only --set, --out and --ca.");
        }

        if (new[] { _file, _out, _authority, _daemon }.FirstOrDefault(option => result.GetValue(option) is "") is { } empty)
        {
            throw new CliException(ExitCode.Usage, $"{empty.Name} is empty. Give a path.");
        }

        ClusterInput input = file is null ? _arguments.Read(result, console) : ClusterInput.Read(file);
        Override(input.Description, result.GetValue(_settings) ?? []);
        await CheckDevicesAsync(input, cancellation).ConfigureAwait(false);
        string folder = result.GetValue(_out) ?? input.Description.Cluster;
        DaemonCheck? check = DaemonCheck.Find(result.GetValue(_daemon), console);
        await new ShareFolder(folder, result.GetValue(_authority), check).MakeAsync(input, cancellation).ConfigureAwait(false);

        string authority = result.GetValue(_authority) ?? Path.Combine(folder, ShareFolder.AuthorityName);
        string[] warnings = [.. Warnings(input, isChecked: check is not null)];
        console.Out.WriteLine(
            result.GetValue(common.Json)
                ? Json(input, folder, authority, warnings)
                : Words.Lines(Summary(input, folder, authority)));
        foreach (string warning in warnings)
        {
            console.Error.WriteLine(Words.Safe($"warning: {warning}"));
        }

        return ExitCode.Ok;
    }

    private static void Override(ClusterDescription cluster, string[] settings)
    {
        foreach ((string key, string value) in DeviceOptions.Pairs(settings, "--set"))
        {
            if (key.Split('.') is not [var name, { Length: > 0 } setting]
                || !cluster.Settings.TryGetValue(name, out Dictionary<string, string>? section))
            {
                throw new CliException(
                    ExitCode.Usage,
                    $"--set: '{key}' is not a setting. Write SECTION.KEY, "
                    + $"with one of {string.Join(", ", cluster.Settings.Keys)}.");
            }

            section[YamlText.Scalar(setting)] = YamlText.Untyped(value);
        }
    }

    private static async Task CheckDevicesAsync(ClusterInput input, CancellationToken cancellation)
    {
        if (input.Fencing is not { } fencing)
        {
            return;
        }

        InitArguments.RequireNodes("The fencing file's section 'nodes'", fencing.Nodes.Keys, input.Description);
        var check = new DeviceCheck(runsAgents: false);
        List<string> errors = await check.ErrorsAsync(fencing.Devices, input.Secrets, cancellation).ConfigureAwait(false);
        errors.AddRange(await check.OverlapsAsync(fencing.Devices, cancellation).ConfigureAwait(false));
        if (errors.Count > 0)
        {
            throw new CliException(ExitCode.Usage, Words.Lines([.. errors, "Nothing was written."]));
        }
    }

    private static IEnumerable<string> Warnings(ClusterInput input, bool isChecked)
    {
        ClusterDescription cluster = input.Description;
        string[] unfenced =
            [.. cluster.Nodes.Where(node => !node.IsArbiter && !HasDevice(node, input.Fencing)).Select(node => node.Name)];
        if (unfenced.Length > 0)
        {
            yield return $"No fence device covers {string.Join(", ", unfenced)}. After a failure, "
                + "their locks wait for an operator.";
        }

        if (cluster.Nodes.Count == 2 && !cluster.Settings["quorum"].ContainsKey("twoNode"))
        {
            yield return "Two nodes lose quorum when one fails. Add an arbiter, or set quorum.twoNode=true.";
        }

        if (input.Secrets.Missing.Count > 0)
        {
            yield return "The shares lack these secrets; provide them on every node: "
                + string.Join(", ", input.Secrets.Missing);
        }

        if (!isChecked)
        {
            yield return "This machine has no clusterd, so the settings are first validated by 'clusterctl install'.";
        }
    }

    private static bool HasDevice(NodeDescription node, FencingFile? file)
    {
        if (file is null)
        {
            return false;
        }

        IReadOnlyDictionary<string, string>? labels = node.Properties.Labels ?? file.Nodes.GetValueOrDefault(node.Name)?.Labels;
        labels ??= new Dictionary<string, string>();
        var layout = new FencingLayout(
            file.Devices,
            file.Topology,
            new Dictionary<string, IReadOnlyDictionary<string, string>> { [node.Name] = labels },
            file.Devices.Keys.ToDictionary(name => name, IReadOnlyList<string> (_) => [node.Name]));
        return layout.LevelsOf(node.Name).Length > 0;
    }

    private static IEnumerable<string> Summary(ClusterInput input, string folder, string authority)
    {
        IReadOnlyList<NodeDescription> nodes = input.Description.Nodes;
        yield return $"Created cluster {input.Description.Cluster} in {folder}. With the package on every node, run:";
        yield return "";
        foreach (NodeDescription node in nodes)
        {
            string share = Path.Combine(folder, ShareFolder.NameOf(node));
            yield return $"  clusterctl install {share} --ssh root@{node.Addresses[0].Host}";
        }

        if (input.FencingText is not null)
        {
            string fencing = Path.Combine(NodePlaces.Machine.Configuration, Share.Fencing);
            yield return $"  ssh root@{nodes.FirstOrDefault(node => !node.IsAbsent, nodes[0]).Addresses[0].Host} "
                + $"clusterctl device apply -f {fencing} --wait";
        }

        yield return "";
        yield return $"The shares hold keys and passwords: delete them afterwards. Keep {authority} safe, and off the nodes.";
    }

    private static string Json(ClusterInput input, string folder, string authority, string[] warnings) => new JsonObject
    {
        ["cluster"] = input.Description.Cluster,
        ["ca"] = authority,
        ["shares"] = new JsonObject(input.Description.Nodes.Select(node =>
            KeyValuePair.Create(node.Name, (JsonNode?)Path.Combine(folder, ShareFolder.NameOf(node))))),
        ["fencing"] = input.FencingText is null ? null : Path.Combine(folder, Share.Fencing),
        ["warnings"] = SetupOutput.Json(warnings),
    }.ToJsonString();
}
