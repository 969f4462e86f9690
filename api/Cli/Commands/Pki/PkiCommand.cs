using System.CommandLine;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Pki;

/// <summary><c>clusterctl pki</c>: the certificates with which daemons know each other.</summary>
internal sealed class PkiCommand(CommonOptions common, CliConsole console)
{
    private readonly Option<string> _clusterId = new("--cluster-id")
    {
        Description = "The cluster's id, as 'cluster' in clusterd.yaml.",
        Required = true,
        HelpName = "ID",
    };

    private readonly Argument<string> _node = new("node") { Description = "The node's name, as in clusterd.yaml.", HelpName = "NODE" };

    private readonly Option<string> _ca = new("--ca")
    {
        Description = "The folder created by 'pki init'.",
        Required = true,
        HelpName = "DIR",
    };

    private readonly Option<string[]> _hosts = new("--host")
    {
        Description = "A host name or address of the node, for other software; may be repeated. The daemons check only the node's name.",
        HelpName = "NAME|ADDRESS",
    };

    private readonly Argument<string> _file = new("file") { Description = "A certificate in PEM format.", HelpName = "FILE" };

    public Command Build() => new("pki", "Create and inspect the certificates with which a cluster's daemons authenticate each other.")
    {
        Init(),
        Issue(),
        Renew(),
        new RenewAllCommand(common, console).Build(),
        User(),
        new RevokeCommand(common, console).Build(),
        new RevokeCommand(common, console).BuildList(),
        Show(),
    };

    private Command Init()
    {
        Option<string> folder = Folder();
        DurationOption days = Days(CertificateAuthority.DefaultDays);
        var command = new Command("init", "Create the cluster's CA: ca.crt goes to every node; store ca.key away from the nodes.")
        {
            _clusterId,
            folder,
            days,
        };
        command.SetAction(result => Done(() =>
        {
            string made = CertificateFolder.CreateAuthority(
                result.GetRequiredValue(folder), result.GetRequiredValue(_clusterId), days.Read(result).Days, DateTimeOffset.UtcNow);
            Tell(
                result,
                made,
                $"Created {made} and {Path.ChangeExtension(made, ".key")}. The key can admit any machine to this cluster, so keep it off the nodes. "
                    + $"Next: clusterctl pki issue NODE --ca {result.GetRequiredValue(folder)} --out DIR");
        }));
        return command;
    }

    private Command Issue()
    {
        Option<string> folder = Folder();
        DurationOption days = Days(CertificateAuthority.DefaultNodeDays);
        var command = new Command("issue", "Create a node's certificate and key, with a copy of the CA's certificate next to them.")
        {
            _node,
            _ca,
            folder,
            _hosts,
            days,
        };
        command.SetAction(result => Done(() =>
        {
            string made = CertificateFolder.IssueNode(
                result.GetRequiredValue(_ca),
                result.GetRequiredValue(folder),
                result.GetRequiredValue(_node),
                result.GetValue(_hosts) ?? [],
                days.Read(result).Days,
                DateTimeOffset.UtcNow);
            string key = Path.ChangeExtension(made, ".key");
            string authority = Path.Combine(Path.GetDirectoryName(made)!, CertificateFolder.AuthorityCertificate);
            Tell(
                result,
                made,
                $"Created {made} and {key}. Add this to the node's clusterd.yaml, with the paths on that node: peerTls: {{ ca: {authority}, certificate: {made}, key: {key} }}");
        }));
        return command;
    }

    private Command Renew()
    {
        Option<string> folder = Folder();
        DurationOption days = Days(CertificateAuthority.DefaultNodeDays);
        var command = new Command("renew", "Create a new certificate and key with the node and hosts of an existing certificate.") { _file, _ca, folder, days };
        command.SetAction(result => Done(() =>
        {
            string file = result.GetRequiredValue(_file);
            CertificateSummary old = CertificateSummary.OfFile(file)[0];
            if (old.IsAuthority || old.Name is not { Node.Length: > 0 } name)
            {
                throw new CertificateException($"{file} is not a node's certificate. Name one from 'clusterctl pki issue'; to replace a CA, use 'clusterctl pki init'.");
            }

            string made = CertificateFolder.IssueNode(
                result.GetRequiredValue(_ca), result.GetRequiredValue(folder), name.Node, old.Hosts, days.Read(result).Days, DateTimeOffset.UtcNow);
            Tell(result, made, $"Created {made} and {Path.ChangeExtension(made, ".key")}. Move both over the old ones on {name.Node}; no restart is needed.");
        }));
        return command;
    }

    private Command User()
    {
        Argument<string> name = new("name") { Description = "The user's name, recorded with every change that they make.", HelpName = "NAME" };
        Option<string> role = new("--role") { Description = "The user's role: viewer, operator or admin; or lock, which opens only lockd's gRPC port.", Required = true, HelpName = "ROLE" };
        role.AcceptOnlyFromAmong("viewer", "operator", "admin", "lock");
        Option<string> folder = Folder();
        DurationOption days = Days(CertificateAuthority.DefaultUserDays);
        var command = new Command("user", "Create a user's certificate and key for the API over TLS. It is valid until it expires or is revoked.")
        {
            name, role, _ca, folder, days,
        };
        command.SetAction(result => Done(() =>
        {
            string made = CertificateFolder.IssueUser(
                result.GetRequiredValue(_ca), result.GetRequiredValue(folder), result.GetRequiredValue(name), result.GetRequiredValue(role), days.Read(result).Days, DateTimeOffset.UtcNow);
            string use = result.GetRequiredValue(role) == "lock"
                ? "a gRPC client of a lockd whose --grpc-ca"
                : $"clusterctl --cert {made}, where api.tls.clients";
            Tell(result, made, $"Created {made} and {Path.ChangeExtension(made, ".key")}. Use them with {use} names the CA.");
        }));
        return command;
    }

    private Command Show()
    {
        var command = new Command("show", "Show a certificate's contents.") { _file };
        command.SetAction(result => Done(() =>
        {
            IReadOnlyList<CertificateSummary> certificates = CertificateSummary.OfFile(result.GetRequiredValue(_file));
            console.Out.WriteLine(result.GetValue(common.Json) ? CertificateText.Json(certificates) : CertificateText.Lines(certificates, DateTimeOffset.UtcNow));
        }));
        return command;
    }

    private void Tell(ParseResult result, string certificate, string words) => console.Out.WriteLine(
        result.GetValue(common.Json) ? CertificateText.Json(CertificateSummary.OfFile(certificate)) : words);

    private int Done(Action action)
    {
        try
        {
            action();
            return ExitCode.Ok;
        }
        catch (CertificateException error)
        {
            console.Error.WriteLine(error.Message);
            return ExitCode.Refused;
        }
    }

    private static Option<string> Folder() => new("--out", "-o")
    {
        Description = "The output folder, created if missing. Nothing is overwritten.",
        Required = true,
        HelpName = "DIR",
    };

    internal static DurationOption Days(int otherwise) => new("--days")
    {
        Description = "Validity in days.",
        Unit = TimeSpan.FromDays(1),
        IsWhole = true,
        DefaultValueFactory = _ => otherwise,
        HelpName = "N",
    };
}
