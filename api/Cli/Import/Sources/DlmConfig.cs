using System.Globalization;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>A <c>connect</c> line: the parameters of a device for one node.</summary>
internal sealed record DlmConnection(uint NodeId, IReadOnlyList<Setting> Parameters, Place Place);

/// <summary>A <c>device</c> line with the lines that follow it.</summary>
internal sealed record DlmDevice(string Name, string Agent, IReadOnlyList<Setting> Parameters, Place Place)
{
    public List<DlmConnection> Connections { get; } = [];

    public bool Unfences { get; set; }
}

/// <summary>dlm.conf, as described by dlm.conf(5).</summary>
internal sealed class DlmConfig
{
    private const int MaxConnections = 1024;

    private int _connections;

    private DlmConfig(Place place) => Options = new SettingBag(place);

    public SettingBag Options { get; }

    public List<DlmDevice> Devices { get; } = [];

    public static DlmConfig Read(SourceText source, Notes notes)
    {
        var config = new DlmConfig(source.Place);
        if (string.IsNullOrWhiteSpace(source.Text))
        {
            notes.Dropped(source.Place, "dlm.conf", "The file is empty, which stands for the defaults.", "Check the copy.");
        }

        foreach ((Place place, string line) in source.Lines())
        {
            switch (line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            {
                case ["device", string name, string agent, .. string[] pairs] when !(name + agent).Contains('='):
                    config.Devices.Add(config.Devices.Count < PacemakerConfig.MaxDevices
                        ? new DlmDevice(name, agent, Pairs(pairs, place), place)
                        : throw place.Error($"there are more than {PacemakerConfig.MaxDevices} devices, the limit."));
                    break;
                case ["connect", string name, .. string[] pairs]:
                    config.Connect(config.Current(name, place), Pairs(pairs, place), place);
                    break;
                case ["unfence", string name]:
                    config.Current(name, place).Unfences = true;
                    break;
                case ["fence_all", string agent] when Path.GetFileName(agent) == "dlm_stonith":
                    // The default: dlm_controld leaves fencing to Pacemaker's devices.
                    break;
                case [("fence_all" or "unfence_all") and string word, ..]:
                    notes.ActionNeeded(
                        place,
                        word,
                        "The agent learns its target by a corosync node id, which no agent is given here.",
                        "Add a device that names its targets to fencing.yaml.");
                    break;
                case [("lockspace" or "master" or "node") and string word, string name, ..]:
                    notes.Dropped(place, $"{word} {name}", KernelLockAdvice.ForOption(word));
                    break;
                default:
                    config.Options.Set(line.Split('=', 2, StringSplitOptions.TrimEntries) is [string key, string value]
                        && Setting.IsName(key)
                        ? new Setting(key, value, place)
                        : throw place.Error("expected 'option=value', or a complete device, connect or lockspace line."));
                    break;
            }
        }

        return config;
    }

    private static List<Setting> Pairs(string[] words, Place place) =>
    [
        .. words.Select(word => word.Split('=', 2) is [string name, string value] && Setting.IsName(name)
            ? new Setting(name, value, place)
            : throw place.Error("expected NAME=VALUE. Values in dlm.conf can't hold spaces.")),
    ];

    private DlmDevice Current(string name, Place place) => Devices is [.., { } last] && last.Name == name
        ? last
        : throw place.Error("this line names another device than the 'device' line before it. Correct the name.");

    private void Connect(DlmDevice device, List<Setting> pairs, Place place)
    {
        if (!uint.TryParse(pairs.Find(pair => pair.Name == "node")?.Value, CultureInfo.InvariantCulture, out uint id))
        {
            throw place.Error("'connect' needs node=ID, with the node's number in corosync.conf.");
        }

        if (++_connections > MaxConnections || device.Connections.Exists(other => other.NodeId == id))
        {
            throw place.Error(_connections > MaxConnections
                ? $"there are more than {MaxConnections} 'connect' lines, the limit."
                : $"node {id} is connected to this device twice, and dlm_controld reads only the first line. Remove one.");
        }

        device.Connections.Add(new DlmConnection(id, pairs.FindAll(pair => pair.Name != "node"), place));
    }
}
