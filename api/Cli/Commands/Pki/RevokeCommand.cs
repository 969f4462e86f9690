using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Pki;

/// <summary><c>clusterctl pki revoke</c> and <c>pki revoked</c>.</summary>
internal sealed class RevokeCommand(CommonOptions common, CliConsole console)
{
    private const string Route = "/v1/revocations";

    private readonly Argument<string?> _file = new("file")
    {
        Description = "A certificate in PEM format. Renewals with the same key are revoked with it.",
        HelpName = "FILE",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _node = new("--node")
    {
        Description = "Revoke all certificates that this node was issued so far.",
        HelpName = "NODE",
    };

    private readonly Option<string?> _user = new("--user")
    {
        Description = "Revoke all certificates that this user or gRPC client was issued so far.",
        HelpName = "NAME",
    };

    private readonly Option<bool> _tokens = new("--tokens")
    {
        Description = "Also revoke the tokens that the user issued, and those that were issued with them.",
    };

    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        var command = new Command("revoke", "Revoke a certificate on all nodes, also for open connections.")
        {
            _file, _node, _user, _tokens, _yes, _who, new DryRunOption(),
        };
        command.SetAction((result, cancellation) => RunAsync(result, cancellation));
        return command;
    }

    public Command BuildList()
    {
        var command = new Command("revoked", "List the revoked certificates.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (RevocationPage list, string text) =
                await api.GetListAsync(Route, ApiJson.Default.RevocationPage, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => Screen.Table(
                console.Rich(),
                ["holder", "certificates", "revoked (UTC)", "by"],
                list.Revocations.Select(each => new[]
                {
                    Holder(each.Node, each.User) + (each.ByRemoval ? " (removed)" : ""),
                    each.IssuedThrough is { } through ? $"issued up to {Time(through)}" : $"with key {each.Key}",
                    Time(each.RevokedAt),
                    each.Who,
                })));
            return ExitCode.Ok;
        });
        return command;
    }

    private static string Holder(string? node, string? user) => node is null ? $"user {user}" : $"node {node}";

    private static string Time(DateTime time) => time.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        RevocationRequest request = Read(result);
        string what =
            $"{(request.Key is null ? "all certificates" : "this certificate")} of {Holder(request.Node, request.User)}";
        using ApiClient api = common.Connect(result, console);
        Task<(RevocationResult Document, string Text)> PostAsync(string path) => api.PostAsync(
            path, request, ApiJson.Default.RevocationRequest, ApiJson.Default.RevocationResult, null, cancellation);
        await Nodes.UnknownNode.WarnAsync(api, result.GetValue(_node), console, cancellation).ConfigureAwait(false);
        if (!TypedConfirmation.IsWaived(result, _yes))
        {
            // All questions come first: the caller may be revoking the certificate with which it calls.
            (RevocationResult tried, _) = await PostAsync($"{Route}?dryRun=true").ConfigureAwait(false);
            string warning = $"This revokes {what} for good."
                + (request.Node is null ? "" : " A node that runs with a revoked certificate is cut off and fenced.");
            await TypedConfirmation.AskAsync(console, request.Node ?? request.User!, warning, false, cancellation, "the name")
                .ConfigureAwait(false);
            if (tried.ValidTokens.Count > 0)
            {
                console.Error.Write($"Also revoke their tokens ({string.Join(", ", tried.ValidTokens)})? [y/N] ");
                string? answer = await console.In.ReadLineAsync(cancellation).ConfigureAwait(false);
                request = request with { RevokeTokens = answer?.Trim().ToUpperInvariant() is "Y" or "YES" };
            }
        }

        (RevocationResult done, string text) = await PostAsync(Route).ConfigureAwait(false);
        string tokens = done.ValidTokens.Count > 0
            ? $" Their tokens are still valid: {string.Join(", ", done.ValidTokens)}. To revoke them, repeat this with --tokens."
            : done.RevokedTokens.Count > 0 ? $" Also revoked their tokens: {string.Join(", ", done.RevokedTokens)}." : "";
        common.Show(result, console, text, () => console.Out.WriteLine(Words.Safe($"Revoked {what}.{tokens}")));
        return ExitCode.Ok;
    }

    private RevocationRequest Read(ParseResult result)
    {
        (string? file, string? node, string? user) = (result.GetValue(_file), result.GetValue(_node), result.GetValue(_user));
        if (new[] { file, node, user }.Count(each => each is not null) != 1)
        {
            throw new CliException(ExitCode.Usage, "Give exactly one of a certificate's file, --node and --user.");
        }

        CertificateIdentity? shown = file is null ? null
            : CertificateIdentity.OfPem(PrivateFiles.Read(file, (int)FileLimit.Argument.MaxBytes)) ?? throw new CliException(
                ExitCode.Usage, $"{file} is no certificate of a node or a user. Name one, or give --node or --user.");
        return new RevocationRequest
        {
            Who = CommonOptions.Who(result, _who, console),
            Node = shown is { IsNode: true } ? shown.Name : node,
            User = shown is { IsNode: false } ? shown.Name : user,
            Key = shown?.Key,
            RevokeTokens = result.GetValue(_tokens),
        };
    }
}
