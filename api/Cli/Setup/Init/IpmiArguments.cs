using System.CommandLine;
using System.Text;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Http;
using Cluster.Runtime;

namespace Cluster.Api.Cli.Setup;

/// <summary>The options of <c>clusterctl init</c> that give each node an IPMI device.</summary>
internal sealed class IpmiArguments
{
    public const string FileHead =
        "# Written by 'clusterctl init', for 'clusterctl device apply'. See docs/fencing/devices.md.\ndevices:\n";

    private const int IpmiPort = 623;
    private const string CommonSecret = "secrets/ipmi";

    private static readonly string[] s_ownParameters = ["address", "port", "user", "password"];

    private readonly Option<string[]> _bmcs = new("--ipmi")
    {
        Description = "Fence these nodes by IPMI. Give the address of each node's baseboard management controller (BMC), "
            + "as HOST or HOST:PORT.",
        HelpName = "NODE=BMC",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<string?> _user = new("--ipmi-user") { Description = "The user at the BMCs.", HelpName = "USER" };

    private readonly Option<string[]> _passwords = new("--ipmi-password-file")
    {
        Description = "File with that user's password, or NODE=FILE for one BMC; may be repeated. Default: ask on the terminal.",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _parameters = new("--ipmi-param")
    {
        Description = "A further parameter of every IPMI device, such as privilege=administrator; may be repeated.",
        HelpName = "NAME=VALUE",
    };

    public Option[] Options => [_bmcs, _user, _passwords, _parameters];

    /// <summary>Adds the passwords to the secrets.</summary>
    /// <returns>The text of the fencing file; null without <c>--ipmi</c>.</returns>
    /// <exception cref="CliException">The options are wrong, or a password can't be read.</exception>
    public string? Read(ParseResult result, ClusterDescription cluster, SharedSecrets secrets, CliConsole console)
    {
        SortedDictionary<string, string> bmcs = DeviceOptions.Pairs(result.GetValue(_bmcs) ?? [], "--ipmi");
        if (bmcs.Count == 0)
        {
            return Options.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } idle
                ? throw new CliException(
                    ExitCode.Usage, $"{idle.Name} needs the BMCs' addresses: add --ipmi NODE=BMC for each node.")
                : null;
        }

        InitArguments.RequireNodes("--ipmi", bmcs.Keys, cluster);
        string user = result.GetValue(_user)
            ?? throw new CliException(ExitCode.Usage, "--ipmi needs the BMCs' user: add --ipmi-user.");
        SortedDictionary<string, string> further = Further(result.GetValue(_parameters) ?? []);
        ILookup<string, string> files = (result.GetValue(_passwords) ?? []).Select(each =>
            each.Split('=', 2) is [var node, var file] && bmcs.ContainsKey(node)
                ? (Node: node, File: file)
                : (Node: "", File: each))
            .ToLookup(each => each.Node, each => each.File);
        if (files.Any(ofNode => ofNode.Count() > 1))
        {
            throw new CliException(
                ExitCode.Usage, "--ipmi-password-file names two files for one BMC. Use NODE=FILE for each exception.");
        }

        var text = new StringBuilder(FileHead);
        foreach ((string node, string address) in bmcs)
        {
            string secret = files.Contains(node) ? $"{CommonSecret}-{node}" : CommonSecret;
            Dictionary<string, string> parameters = AddressOf(node, address);
            (parameters["user"], parameters["password"]) = (user, $"file:{secret}");
            text.Append("  - name: ").Append(YamlText.Scalar(DeviceName(node, cluster)))
                .Append("\n    agent: ipmi\n    targets: ").Append(YamlText.List([node]))
                .Append("\n    parameters: ").Append(YamlText.Map(parameters.Concat(further))).Append('\n');
        }

        foreach (string node in bmcs.Keys.Where(files.Contains))
        {
            secrets.Files[$"{CommonSecret}-{node}"] = SharedSecrets.Read(files[node].Single());
        }

        if (!bmcs.Keys.All(files.Contains))
        {
            secrets.Files[CommonSecret] = files[""].SingleOrDefault() is { } file
                ? SharedSecrets.Read(file)
                : Ask(user, console) + "\n";
        }

        secrets.Collect(further.Values, "--ipmi-param");
        return text.ToString();
    }

    /// <summary>The parameters that name a BMC.</summary>
    /// <exception cref="CliException">The address is wrong.</exception>
    public static Dictionary<string, string> AddressOf(string node, string address)
    {
        PeerAddress bmc = NodeDescription.ParseAddress(address, IpmiPort) ?? throw new CliException(
            ExitCode.Usage, $"--ipmi: the BMC of {node} has no valid address. Write HOST or HOST:PORT.");
        Dictionary<string, string> parameters = new() { ["address"] = bmc.Host };
        if (bmc.Port != IpmiPort)
        {
            parameters["port"] = FencingFields.Number(bmc.Port)!;
        }

        return parameters;
    }

    /// <summary>Reads the values of <c>--ipmi-param</c>.</summary>
    /// <exception cref="CliException">One has an option of its own.</exception>
    public static SortedDictionary<string, string> Further(string[] pairs)
    {
        SortedDictionary<string, string> further = DeviceOptions.Pairs(pairs, "--ipmi-param");
        return further.Keys.Intersect(s_ownParameters).FirstOrDefault() is not { } own ? further : throw new CliException(
            ExitCode.Usage, $"--ipmi-param can't set '{own}'. Use --ipmi, --ipmi-user or --ipmi-password-file.");
    }

    /// <summary>A node's name may be too long to be part of a device's.</summary>
    private static string DeviceName(string node, ClusterDescription cluster) =>
        Cluster.Membership.NodeRules.IsName($"bmc-{node}")
            ? $"bmc-{node}"
            : $"bmc.{cluster.Nodes.First(each => each.Name == node).Id}";

    private static string Ask(string user, CliConsole console)
    {
        if (!console.Interactive)
        {
            throw new CliException(
                ExitCode.Usage, "There is no terminal to ask for the IPMI password. Add --ipmi-password-file FILE.");
        }

        string password = ReadHidden($"IPMI password of {user}: ", console);
        return password.Length > 0 && password == ReadHidden("Repeat it: ", console)
            ? password
            : throw new CliException(ExitCode.Usage, "The passwords are empty or differ. Nothing was written.");
    }

    private static string ReadHidden(string prompt, CliConsole console)
    {
        if (!ReferenceEquals(console.In, Console.In))
        {
            console.Error.Write(prompt);
            return console.In.ReadLine() ?? "";
        }

        // Looking for a key turns the terminal's echo off, which must happen before the prompt shows.
        _ = Console.KeyAvailable;
        console.Error.Write(prompt);
        var typed = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter, KeyChar: not ('\n' or '\u0004') } key)
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                typed.Length = Math.Max(typed.Length - 1, 0);
            }
            else if (!char.IsControl(key.KeyChar))
            {
                typed.Append(key.KeyChar);
            }
        }

        console.Error.WriteLine();
        return typed.ToString();
    }
}
