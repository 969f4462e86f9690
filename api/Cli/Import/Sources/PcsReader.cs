using System.Globalization;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>Reads the commands that <c>pcs stonith config --output-format=cmd</c> prints, and those that people add.</summary>
internal sealed class PcsReader(PacemakerConfig config, Notes notes)
{
    private const string Expected = "Save the output of 'pcs stonith config --output-format=cmd'.";

    private static readonly string[] s_optionsWithValue = ["-f", "--group", "--before", "--after"];

    public static PacemakerConfig Read(SourceText source, Notes notes)
    {
        var config = new PacemakerConfig(source.Place, isCib: false);
        var reader = new PcsReader(config, notes);
        foreach (List<ShellWord> command in new ShellWords(source).Commands())
        {
            reader.ReadCommand(command);
        }

        return source.Lines().Any()
            ? config
            : throw source.Place.Error("is empty. Export it again, or leave --pcs out if the cluster has no fence device.");
    }

    private static Setting Pair(ShellWord word) =>
        word.IsExpanded ? throw word.Place.Error("a value holds '$' or '`', which a shell would replace. Use single quotes.")
        : word.Text.Split('=', 2) is [string name, string value] && Setting.IsName(name) ? new Setting(name, value, word.Place)
        : throw word.Place.Error("expected NAME=VALUE. Put a value with spaces in single quotes.");

    private void ReadCommand(List<ShellWord> command)
    {
        Place place = command[0].Place;
        int start = command[0].Text == "sudo" ? 1 : 0;
        if (start == command.Count || Path.GetFileName(command[start].Text) != "pcs")
        {
            throw place.Error(command is [{ Text: "Warning:" }, .., { Text: "stonith" }, { Text: "levels" }]
                ? "pcs warns here that it left the fencing levels out. Import the CIB with --cib instead."
                : $"this is no pcs command. {Expected}");
        }

        List<ShellWord> words = [];
        bool hasOptions = true;
        for (int at = start + 1; at < command.Count; at++)
        {
            string text = command[at].Text;
            if (!hasOptions || !text.StartsWith('-'))
            {
                words.Add(command[at]);
            }
            else
            {
                hasOptions = text != "--";
                at += s_optionsWithValue.Contains(text) ? 1 : 0;
            }
        }

        string[] texts = [.. words.Select(word => word.Text)];
        switch (texts)
        {
            case ["stonith", "create", _, _, ..]:
                ReadDevice(words[2..], command.Exists(word => word.Text == "--disabled"));
                break;
            case ["stonith", "level", "add", _, _, _, ..]:
                ReadLevel(words[3..]);
                break;
            case ["stonith", "disable" or "enable", _, ..]:
                words[2..].ForEach(id => SetRole(Device(id), texts[1] == "disable" ? "Stopped" : "Started", place));
                break;
            case ["stonith" or "resource", "meta", string id, ..] when config.Devices.Exists(device => device.Id == id):
                words[3..].ForEach(word => Device(words[2]).Meta.Set(Pair(word)));
                break;
            case ["property", "set", ..]:
                words[2..].ForEach(word => config.Properties.Set(Pair(word)));
                break;
            case ["node", "attribute", string name, _, ..]:
                if (config.Nodes.Find(node => node.Name == name) is not { Attributes: { } attributes })
                {
                    attributes = new SettingBag(place);
                    config.Nodes.Add(new PacemakerNode(name, "", place, attributes));
                }

                words[3..].ForEach(word => attributes.Set(Pair(word)));
                break;
            case ["stonith", ..] or [] or [_]:
                // It may change or remove a device or a level, and passing over that could weaken fencing.
                throw place.Error($"this command is incomplete, or not one that defines a device or a level. {Expected}");
            case ["resource" or "constraint" or "tag", ..]:
                notes.Resource(
                    place,
                    $"pcs {string.Join(' ', texts.Take(3).TakeWhile(Setting.IsName))}",
                    KernelLockAdvice.ForResource(
                        texts is ["resource", "create", _, string type, ..] ? type.Split(':')[^1] : null,
                        key => texts.Select(text => text.Split('=', 2)).FirstOrDefault(pair => pair[0] == key)?[^1])
                        ?? ("Resources and constraints are read only from the CIB.", "Import it with --cib."));
                break;
            default:
                string subject = $"pcs {string.Join(' ', texts.Take(2).TakeWhile(Setting.IsName))}";
                notes.Dropped(place, subject, "The command is not read.", "Import the CIB and corosync.conf that it changed.");
                break;
        }
    }

    private static void SetRole(StonithDevice device, string role, Place place) =>
        device.Meta.Set(new Setting("target-role", role, place));

    private StonithDevice Device(ShellWord id) => config.Devices.Find(device => device.Id == id.Text)
        ?? throw id.Place.Error("no command before this one creates the fence device that it names.");

    private void ReadDevice(List<ShellWord> words, bool isDisabled)
    {
        if (!Setting.IsName(words[0].Text) || words[1].Text.Contains('=', StringComparison.Ordinal))
        {
            throw words[0].Place.Error("expected the device's name and its agent after 'pcs stonith create'.");
        }

        var device = new StonithDevice(words[0].Text, words[1].Text, words[0].Place);
        string part = "";
        int operationsBefore = 0;
        foreach (ShellWord word in words[2..])
        {
            if (word.Text is "op" or "meta")
            {
                (part, operationsBefore) = (word.Text, device.Operations.Count);
            }
            else if (part == "op" && Setting.IsName(word.Text))
            {
                device.Operations.Add(new StonithOperation(word.Text, word.Place));
            }
            else if (part == "op")
            {
                Setting option = device.Operations.Count > operationsBefore
                    ? Pair(word)
                    : throw word.Place.Error("expected an operation's name after 'op'.");
                device.Operations[^1].Options.Set(option);
            }
            else
            {
                SettingBag bag = part == "meta" ? device.Meta : device.Parameters;
                Setting pair = Pair(word);
                bag.Set(bag.Peek(pair.Name) is { } first && first.Value != pair.Value
                    ? throw word.Place.Error($"'{pair.Name}' has two values. Remove one.")
                    : pair);
            }
        }

        if (isDisabled)
        {
            SetRole(device, "Stopped", device.Place);
        }

        config.Add(device);
    }

    private void ReadLevel(List<ShellWord> words)
    {
        // pcs prints a pattern without quotes, so its backslashes are the pattern's own.
        string target = words[1].Raw.AsSpan().ContainsAny('\'', '"') ? words[1].Text : words[1].Raw;
        (LevelTarget kind, string value) = target.Split('%', 2) switch
        {
            [string name] => (LevelTarget.Name, name),
            ["node", string name] => (LevelTarget.Name, name),
            ["regexp", string pattern] => (LevelTarget.Pattern, pattern),
            ["attrib", string pair] when pair.Contains('=', StringComparison.Ordinal) => (LevelTarget.Attribute, pair),
            _ => throw words[1].Place.Error("a level's target is NODE, regexp%PATTERN or attrib%NAME=VALUE."),
        };
        config.Add(new StonithLevel(
            int.TryParse(words[0].Text, CultureInfo.InvariantCulture, out int index) ? index : 0,
            kind,
            value,
            [
                .. words[2..].Where(word => !word.Text.StartsWith("id=", StringComparison.Ordinal))
                    .SelectMany(word => word.Text.Split(',', StringSplitOptions.RemoveEmptyEntries)),
            ],
            words[0].Place));
    }
}
