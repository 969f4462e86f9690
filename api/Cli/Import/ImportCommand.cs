using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Cli.Import.Translation;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Import;

/// <summary><c>clusterctl import</c>: translates a Pacemaker cluster's files. It needs no daemon.</summary>
internal sealed class ImportCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string?> _corosync = Text("--corosync", "FILE", "corosync.conf: nodes, links, votes and quorum.");
    private readonly Option<string?> _cib = Text(
        "--cib", "FILE", "The output of 'cibadmin -Q': devices, levels, resources and properties.");

    private readonly Option<string?> _pcs = Text(
        "--pcs", "FILE", "The output of 'pcs stonith config --output-format=cmd'. Prefer --cib: this may lack the levels.");

    private readonly Option<string?> _dlm = Text("--dlm", "FILE", "dlm.conf.");
    private readonly Option<string?> _sbd = Text("--sbd", "FILE", "sbd's settings: /etc/default/sbd or /etc/sysconfig/sbd.");
    private readonly Option<string?> _secrets = Text(
        "--cib-secrets", "DIR", $"The folder with the lrm:// values; usually {AgentParameters.CibSecretFolder}.");

    private readonly Option<bool> _local = new("--local")
    {
        Description = "Read the files that no option names from their usual places on this machine.",
    };

    private readonly Option<string?> _root = Text("--root", "DIR", "Like --local, with DIR as a copy of a node's root folder.");
    private readonly Option<string?> _name = Text("--name", "NAME", "The cluster's name. Default: the name in the input.");
    private readonly Option<string?> _out = Text("--out", "DIR", "A new or empty folder for the result. Default: imported.");

    public Command Build()
    {
        var command = new Command(
            "import",
            "Translate a Pacemaker configuration into cluster.yaml, fencing.yaml, services.yaml and secret files, and list "
                + "what is not carried over. Changes no cluster.")
        {
            _corosync, _cib, _pcs, _dlm, _sbd, _secrets, _local, _root, _name, _out,
        };
        command.SetAction(result =>
        {
            string folder = result.GetValue(_out) ?? "imported";
            ImportedCluster cluster = Importer.Import(Input(result));
            ImportFiles.Write(folder, cluster);
            console.Out.WriteLine(
                result.GetValue(common.Json) ? ImportReport.Json(cluster, folder) : ImportReport.Text(cluster, folder));
            return ExitCode.Ok;
        });
        return command;
    }

    private static Option<string?> Text(string name, string helpName, string description) =>
        new(name) { HelpName = helpName, Description = description };

    // File.Exists would hide a file in a folder that only root may enter, and the import would lack it silently.
    private static bool MayExist(string path)
    {
        try
        {
            File.GetAttributes(path);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error is UnauthorizedAccessException;
        }
    }

    private ImportInput Input(ParseResult result)
    {
        string? root = result.GetValue(_root) ?? (result.GetValue(_local) ? "/" : null);
        string? Find(Option<string?> option, params string[] usual) => result.GetValue(option)
            ?? (root is null ? null : usual.Select(path => Path.Join(root.TrimEnd('/'), path)).FirstOrDefault(MayExist));
        static SourceText? Read(string? path, int maxKib = ImportFiles.MaxTextKib) =>
            path is null ? null : ImportFiles.Read(path, maxKib);

        string? name = result.GetValue(_name);
        if (name is not null && !PeerName.IsName(name))
        {
            throw new CliException(ExitCode.Usage, $"--name is invalid: a cluster's name has {PeerName.NameRule}.");
        }

        if (result.GetValue(_secrets) is { } named && !Directory.Exists(named))
        {
            throw new Place(named).Error("no such folder. Check --cib-secrets.");
        }

        string? secrets = Find(_secrets, AgentParameters.CibSecretFolder);
        var input = new ImportInput
        {
            Corosync = Read(Find(_corosync, "/etc/corosync/corosync.conf")),
            Cib = Read(Find(_cib, "/var/lib/pacemaker/cib/cib.xml"), ImportFiles.MaxCibKib),
            Pcs = Read(Find(_pcs)),
            Dlm = Read(Find(_dlm, "/etc/dlm/dlm.conf")),
            Sbd = Read(Find(_sbd, "/etc/default/sbd", "/etc/sysconfig/sbd")),
            Name = name,
            CibSecret = (resource, parameter) => secrets is null ? null : ImportFiles.CibSecret(secrets, resource, parameter),
        };
        return (input.Corosync ?? input.Cib ?? input.Pcs ?? input.Dlm ?? input.Sbd) is not null ? input : throw new CliException(
            ExitCode.Usage,
            root is null
                ? "Nothing to import. Name files with --corosync, --cib, --pcs, --dlm or --sbd, or use --local on a node."
                : $"Nothing to import: {root} has no corosync.conf, cib.xml, dlm.conf or sbd settings at their usual places.");
    }
}
