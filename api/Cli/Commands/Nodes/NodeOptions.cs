using System.CommandLine;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary>Options that several commands about nodes have. Each is made afresh: an option belongs to one command.</summary>
internal static class NodeOptions
{
    private const int LongestWaitSeconds = 7 * 24 * 3600;

    public static Argument<string> Name() => new("node") { Description = "The node's name.", HelpName = "NODE" };

    public static Option<string[]> Addresses(bool required) => new("--address")
    {
        Description = "The node's peer address; may be repeated, with the preferred address first.",
        Required = required,
        HelpName = "HOST:PORT",
    };

    public static Option<string[]> Labels() => new("--label") { Description = "A label for the node; may be repeated.", HelpName = "KEY=VALUE" };

    public static Option<bool> Arbiter() => new("--arbiter") { Description = "Make the node an arbiter: it votes but runs no lock manager." };

    public static Option<bool> Yes() => new("--yes", "-y") { Description = "Do not ask for confirmation." };

    public static DurationOption Timeout() => new("--timeout")
    {
        Description = "With --wait: the timeout.",
        DefaultValueFactory = _ => 120,
        Min = 1,
        Max = LongestWaitSeconds,
    };

    /// <summary>Null when none is given: then nothing is said of labels.</summary>
    /// <exception cref="CliException">One is no KEY=VALUE, or a key stands twice.</exception>
    public static IReadOnlyDictionary<string, string>? LabelsOf(string[]? texts)
    {
        if (texts is not { Length: > 0 })
        {
            return null;
        }

        var labels = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string text in texts)
        {
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw new CliException(ExitCode.Usage, $"--label: '{text}' is not a label. Use KEY=VALUE.");
            }

            if (!labels.TryAdd(text[..equals], text[(equals + 1)..]))
            {
                throw new CliException(ExitCode.Usage, $"--label names '{text[..equals]}' twice, but a key can have only one value. Use a different key for each label.");
            }
        }

        return labels;
    }
}
