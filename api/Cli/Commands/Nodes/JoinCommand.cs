using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Joining;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary>
/// <c>clusterctl join</c>, on the machine that is to become a node: asks the cluster to admit it and writes the configuration with which <c>clusterd</c> starts.
/// </summary>
internal sealed class JoinCommand(CommonOptions common, CliConsole console)
{
    private const string TokenVariable = "CLUSTER_JOIN_TOKEN";

    private readonly Option<string> _server = new("--server")
    {
        Description = "Any daemon of the cluster: a URL or unix:PATH.",
        Required = true,
        HelpName = "URL|unix:PATH",
    };

    private readonly Option<string?> _token = new("--token")
    {
        Description = $"File with the join token, or env:NAME. Default: the variable {TokenVariable}. Never pass the token itself: other users can see arguments.",
        HelpName = "FILE|env:NAME",
    };

    private readonly Option<string?> _certificate = new("--certificate")
    {
        Description = "Instead of a token: this node's certificate from 'clusterctl pki issue', with its key and ca.crt next to it.",
        HelpName = "FILE",
    };

    private readonly Option<string> _name = new("--name") { Description = "The node's name.", Required = true, HelpName = "NODE" };

    private readonly Option<string[]> _addresses = NodeOptions.Addresses(required: true);

    private readonly Option<bool> _arbiter = NodeOptions.Arbiter();

    private readonly Option<string[]> _labels = NodeOptions.Labels();

    private readonly Option<string> _data = new("--data") { Description = "The data folder for this node's log.", Required = true, HelpName = "DIR" };

    private readonly Option<string> _out = new("--config-out")
    {
        Description = "The configuration file to write; nothing is overwritten. Certificates go to the folder 'pki' next to it.",
        Required = true,
        HelpName = "FILE",
    };

    private readonly Option<string> _listen = new("--api-listen")
    {
        Description = "Listen address of this node's API.",
        DefaultValueFactory = _ => "127.0.0.1:7200",
        HelpName = "IP:PORT",
    };

    private readonly Option<string> _run = new("--run-dir")
    {
        Description = "The folder for this node's Unix sockets.",
        DefaultValueFactory = _ => "/run/cluster",
        HelpName = "DIR",
    };

    private readonly LocalFencingOptions _fencing = new();

    public Command Build()
    {
        var command = new Command("join", "Add this machine to an existing cluster: request admission and write clusterd's configuration.")
        {
            _server, _token, _certificate, _name, _addresses, _arbiter, _labels, _data, _out, _listen, _run,
        };
        _fencing.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string file = Path.GetFullPath(result.GetRequiredValue(_out));
        if (File.Exists(file))
        {
            throw new CliException(ExitCode.Usage, $"{file} exists and is not overwritten. Name another file with --config-out, or move that one away.");
        }

        string name = result.GetRequiredValue(_name);
        LocalFencing fencing = _fencing.Read(result);
        try
        {
            NodeCertificates own = NodeCertificates.Find(file, name, result.GetValue(_certificate));
            SecretToken? token = result.GetValue(_certificate) is null ? ReadToken(result.GetValue(_token)) : null;
            own.RequirePlace(file, token);
            JoinRequest request = own.Ask(new JoinRequest
            {
                Token = token?.Text(),
                Name = name,
                Addresses = result.GetRequiredValue(_addresses),
                Arbiter = result.GetValue(_arbiter) ? true : null,
                Labels = NodeOptions.LabelsOf(result.GetValue(_labels)),
            });
            using var api = new ApiClient(
                Endpoint.Parse(result.GetRequiredValue(_server)), Access.Find(tokenFile: null, certificateFile: null, result.GetValue(common.Authority), console.Environment) with { Token = null });
            (JoinDocument answer, string text) = await api.PostAsync(
                "/v1/join", request, ApiJson.Default.JoinRequest, ApiJson.Default.JoinDocument, null, cancellation).ConfigureAwait(false);
            bool complete = own.Take(answer, token);
            ConfigurationText.Write(file, ConfigurationText.Of(answer, own, new LocalPlaces(
                Path.GetFullPath(result.GetRequiredValue(_data)), result.GetRequiredValue(_listen), Path.GetFullPath(result.GetRequiredValue(_run))), fencing));
            console.Out.WriteLine(result.GetValue(common.Json) ? text : Words(answer, own, file, complete));
            foreach (string need in FencingNeeds.Of(answer, fencing, file))
            {
                console.Error.WriteLine($"- {need}");
            }

            return ExitCode.Ok;
        }
        catch (CertificateException error)
        {
            throw new CliException(ExitCode.Refused, error.Message);
        }
    }

    private SecretToken ReadToken(string? where)
    {
        string? text;
        string place;
        if (where is null || where.StartsWith("env:", StringComparison.Ordinal))
        {
            string variable = where is null ? TokenVariable : where["env:".Length..];
            place = $"the variable {variable}";
            text = console.Environment(variable);
        }
        else
        {
            place = where;
            try
            {
                text = BoundedFile.ReadText(where, FileLimit.Argument);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new CliException(ExitCode.Usage, $"The join token can't be read from {where}: {error.Message} Name the file that holds it with --token.");
            }
        }

        return SecretToken.TryParse(text)
            ?? throw new CliException(
                ExitCode.Usage,
                $"{place} holds no join token. Store the output of 'clusterctl token issue' there, or use --certificate.");
    }

    private static string Words(JoinDocument answer, NodeCertificates own, string file, bool complete)
    {
        string admitted = $"{answer.Node.Name} is admitted as node {answer.Node.Id} of cluster {answer.Cluster}. Wrote {file}.";
        return complete
            ? $"{admitted} Next: clusterd --config {file}"
            : $"{admitted} It still needs a certificate, because the answering daemon does not have the CA's key. On the machine that has it, run: "
                + $"clusterctl pki issue {answer.Node.Name} --ca DIR --out OUT, and copy the files to {own.Folder}. Then: clusterd --config {file}";
    }
}
