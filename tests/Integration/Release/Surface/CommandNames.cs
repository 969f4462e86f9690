using System.Text.RegularExpressions;

namespace Cluster.Integration.Tests.Release;

/// <summary>Lists the commands, arguments, flags and flag values of a program by walking its help.</summary>
internal static partial class CommandNames
{
    public static async Task<IEnumerable<string>> ListAsync(string program)
    {
        List<string> names = [];
        List<string[]> level = [[]];
        while (level.Count > 0)
        {
            List<string[]> below = [];
            foreach (string[][] batch in level.Chunk(Environment.ProcessorCount))
            {
                string[] helps = await Task.WhenAll(batch.Select(words => Command.RunAsync(program, [.. words, "--help"])));
                foreach ((string[] words, string help) in batch.Zip(helps))
                {
                    string command = string.Join(' ', [Path.GetFileName(program), .. words]);
                    names.AddRange(Describe(command, help));
                    below.AddRange(
                        from heading in help.Split('\n')
                        where heading.StartsWith("Commands", StringComparison.Ordinal)
                        from name in Section(help, heading).SelectMany(Aliases)
                        select (string[])[.. words, name]);
                }
            }

            level = below;
        }

        return names;
    }

    private static IEnumerable<string> Describe(string command, string help) =>
    [
        command,
        .. Section(help, "Arguments:").SelectMany((entry, index) => WithChoices($"{command} argument {index + 1}", entry)),
        .. Section(help, "Options:").SelectMany(entry => Aliases(entry)
            .Where(flag => flag is not ("-?" or "-h" or "--help"))
            .SelectMany(flag => WithChoices($"{command} {flag}", entry))),
    ];

    /// <summary>The left column of a section of the help, such as <c>-y, --yes</c>.</summary>
    private static IEnumerable<string> Section(string help, string heading) => help.Split('\n')
        .SkipWhile(line => line != heading)
        .Skip(1)
        .TakeWhile(line => line.StartsWith("  ", StringComparison.Ordinal))
        .Select(line => line[2..].Split("  ")[0])
        .Where(entry => entry.Length > 0);

    private static IEnumerable<string> Aliases(string entry) => entry.Split(", ").Select(alias => alias.Split(' ')[0]);

    private static IEnumerable<string> WithChoices(string name, string entry) =>
        [name, .. Choices().Match(entry).Groups["word"].Captures.Select(word => $"{name} = {word.Value}")];

    /// <summary>Literal values such as <c>&lt;off|reboot&gt;</c>; placeholders are in capitals.</summary>
    [GeneratedRegex(@"<(?:(?<word>[A-Za-z][a-z][A-Za-z-]*)\|)+(?<word>[A-Za-z][a-z][A-Za-z-]*)>")]
    private static partial Regex Choices();
}
