using System.CommandLine;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Commands;

/// <summary>The options that every command has.</summary>
internal sealed class CommonOptions
{
    public Option<string?> EndpointOption { get; } = new("--endpoint", "-e")
    {
        Description = $"The daemon's address: a URL or unix:PATH. Default: {Endpoint.Variable} if set, else {Endpoint.Default}.",
        HelpName = "URL|unix:PATH",
        Recursive = true,
    };

    public Option<string?> TokenFile { get; } = new("--token-file")
    {
        Description = $"File with your access token. Default: the file named by {Access.TokenFileVariable}, or the token in {Access.TokenVariable}. The Unix socket needs no token.",
        HelpName = "FILE",
        Recursive = true,
    };

    public Option<string?> Certificate { get; } = new("--cert")
    {
        Description = $"Your client certificate for HTTPS, instead of a token; its key is the .key file next to it. Default: {Access.CertificateVariable}. Create one with 'clusterctl pki user'.",
        HelpName = "FILE",
        Recursive = true,
    };

    public Option<string?> Authority { get; } = new("--cacert")
    {
        Description = $"CA certificate that verifies the daemon's HTTPS certificate, usually the cluster's ca.crt. Default: {Access.AuthorityVariable} if set, else the system's trust store.",
        HelpName = "FILE",
        Recursive = true,
    };

    public Option<bool> Json { get; } = new("--json")
    {
        Description = "Print the API's JSON documents unchanged, for scripts.",
        Recursive = true,
    };

    /// <summary>The option of commands that change something.</summary>
    public static Option<string?> WhoOption() => new("--who")
    {
        Description = "Your name, recorded with the change. Default: CLUSTER_WHO if set, else the current user.",
        HelpName = "NAME",
    };

    /// <exception cref="CliException">Nobody is named.</exception>
    public static string Who(ParseResult result, Option<string?> option, CliConsole console) => WhoIfNamed(result, option, console)
        ?? throw new CliException(ExitCode.Usage, "Your name is unknown. Give it with --who: it is recorded with the change.");

    /// <summary>The same where a name is welcome and not required; null when there is none.</summary>
    public static string? WhoIfNamed(ParseResult result, Option<string?> option, CliConsole console)
    {
        string?[] candidates = [result.GetValue(option), console.Environment("CLUSTER_WHO"), console.Environment("USER")];
        return candidates.FirstOrDefault(each => !string.IsNullOrWhiteSpace(each))
            ?? (console.Account() is { Length: > 0 } account ? account : null);
    }

    /// <summary>Prints the API's document with <c>--json</c>, and otherwise draws the screen.</summary>
    public void Show(ParseResult result, CliConsole console, string json, Action screen)
    {
        if (result.GetValue(Json))
        {
            console.Out.WriteLine(json);
        }
        else
        {
            screen();
        }
    }

    public void AddTo(RootCommand root)
    {
        root.Add(EndpointOption);
        root.Add(TokenFile);
        root.Add(Certificate);
        root.Add(Authority);
        root.Add(Json);
    }

    /// <exception cref="CliException">The endpoint makes no sense.</exception>
    public ApiClient Connect(ParseResult result, CliConsole console)
    {
        string? text = result.GetValue(EndpointOption);
        if (string.IsNullOrEmpty(text))
        {
            text = console.Environment(Endpoint.Variable);
        }

        return Connect(string.IsNullOrEmpty(text) ? Endpoint.Default : text, result, console);
    }

    /// <summary>Another daemon, with the same token and CA.</summary>
    /// <exception cref="CliException">The endpoint makes no sense.</exception>
    public ApiClient Connect(string endpoint, ParseResult result, CliConsole console) =>
        new(Endpoint.Parse(endpoint), Access.Find(result.GetValue(TokenFile), result.GetValue(Certificate), result.GetValue(Authority), console.Environment))
        {
            IsDry = DryRunOption.IsGiven(result),
            Warned = warning => console.Error.WriteLine(Output.Words.Safe($"warning: {warning}")),
        };
}
