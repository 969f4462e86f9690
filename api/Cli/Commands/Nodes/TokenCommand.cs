using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary><c>clusterctl token issue|list|revoke</c>: join tokens and access tokens.</summary>
internal sealed class TokenCommand(CommonOptions common, CliConsole console)
{
    public Command Build() => new("token", "Manage join tokens, which add nodes, and access tokens, which grant API access.") { Issue(), List(), Revoke() };

    private Command Issue()
    {
        DurationOption minutes = new("--minutes")
        {
            Description = "Validity in minutes, or a duration such as 12h. Default: 60.",
            HelpName = "N",
            Unit = TimeSpan.FromMinutes(1),
        };
        Option<uint?> uses = new("--uses") { Description = "Number of nodes that may join with the token; 0 for unlimited. Default: 1.", HelpName = "N" };
        Option<string?> role = new("--role") { Description = "Issue an access token with this role: viewer, operator or admin. Omit to issue a join token.", HelpName = "ROLE" };
        role.AcceptOnlyFromAmong("viewer", "operator", "admin");
        Option<string?> name = new("--name") { Description = "The access token's owner, recorded with every change made with it. Required with --role.", HelpName = "NAME" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("issue", "Issue a token. It is shown only once: the cluster stores only a hash of its secret.") { role, name, minutes, uses, who, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            var body = new TokenRequest
            {
                Who = CommonOptions.Who(result, who, console),
                ValidForSeconds = result.GetValue(minutes) is null
                    ? null
                    : (int)Math.Min(int.MaxValue, Math.Ceiling(minutes.Read(result).TotalSeconds)),
                Uses = result.GetValue(uses),
                Role = result.GetValue(role) is { } word ? Enum.Parse<ApiRole>(word, ignoreCase: true) : null,
                Name = result.GetValue(name),
            };
            (IssuedToken issued, string text) = await api.PostAsync(
                "/v1/tokens", body, ApiJson.Default.TokenRequest, ApiJson.Default.IssuedToken, null, cancellation).ConfigureAwait(false);
            if (result.GetValue(common.Json))
            {
                console.Out.WriteLine(text);
                return ExitCode.Ok;
            }

            // The token alone on standard output, so that it can be led into a file that only its owner reads.
            console.Out.WriteLine(issued.Token);
            console.Error.WriteLine(issued.Document.Role is { } access
                ? $"Valid until {issued.Document.ExpiresAt.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)} UTC for {issued.Document.Id} as {Words.Of(access)}. "
                    + "It is not shown again. Use it with clusterctl --token-file FILE, or as 'Authorization: Bearer TOKEN'."
                : $"Valid until {issued.Document.ExpiresAt.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)} UTC for "
                + $"{(issued.Document.Uses is { } most ? string.Create(CultureInfo.InvariantCulture, $"{most} node{(most == 1 ? "" : "s")}") : "any number of nodes")}. "
                + "It is not shown again. On the new machine: clusterctl join --server URL --token FILE --name NODE --address HOST:PORT ...");
            return ExitCode.Ok;
        });
        return command;
    }

    private Command List()
    {
        var command = new Command("list", "List the tokens, without their secrets.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (TokenList list, string text) = await api.GetListAsync("/v1/tokens", ApiJson.Default.TokenList, cancellation).ConfigureAwait(false);
            if (result.GetValue(common.Json))
            {
                console.Out.WriteLine(text);
                return ExitCode.Ok;
            }

            Screen.Table(
                console.Rich(),
                ["token", "for", "state", "used", "expires (UTC)", "issued by"],
                list.Tokens.Select(token => new[]
                {
                    token.Id,
                    token.Role is { } access ? Words.Of(access) : "joining",
                    Words.Of(token.State),
                    token.Role is not null ? "" : string.Create(CultureInfo.InvariantCulture, $"{token.Used} of {(token.Uses is { } most ? most.ToString(CultureInfo.InvariantCulture) : "any")}"),
                    token.ExpiresAt.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
                    token.Who,
                }));
            return ExitCode.Ok;
        });
        return command;
    }

    private Command Revoke()
    {
        Argument<string> id = new("token") { Description = "The token's id, which is the part before its first dot. An access token's id is its name.", HelpName = "ID" };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("revoke", "Revoke a token. Nodes that joined with it remain members.") { id, who, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            string name = result.GetRequiredValue(id).Split('.')[0];
            (TokenDocument token, string text) = await api.DeleteAsync(
                $"/v1/tokens/{Uri.EscapeDataString(name)}?who={Uri.EscapeDataString(CommonOptions.Who(result, who, console))}",
                ApiJson.Default.TokenDocument,
                cancellation).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json) ? text : $"{token.Id} is {Words.Of(token.State)}.");
            return ExitCode.Ok;
        });
        return command;
    }
}
