namespace Cluster.Api.Server.Tests.FenceNames;

/// <summary>An agent of the fence_* kind that keeps its power state in a file, and writes down what it was called for.</summary>
internal sealed class FileAgent
{
    private readonly TemporaryFolder _folder;

    /// <param name="folder">Where it lies.</param>
    /// <param name="actions">What it says it can do.</param>
    public FileAgent(TemporaryFolder folder, string actions)
    {
        _folder = folder;
        File.WriteAllText(folder["power"], "on");
        string tags = string.Concat(actions.Split(' ').Select(action => $"<action name=\"{action}\"/>"));
        Path = folder.Script("fence_file", $"""
            #!/bin/sh
            action=$(sed -n 's/^action=//p' | tail -n 1)
            case "$action" in
            metadata) echo '<?xml version="1.0" ?><resource-agent name="fence_file"><parameters><parameter name="plug"/></parameters><actions>{tags}</actions></resource-agent>'; exit 0 ;;
            off|on) echo "$action" >> {folder["calls"]}; printf $action > {folder["power"]}
                [ $action = off ] && [ -f {folder["pid"]} ] && kill -9 $(cat {folder["pid"]}) ;;
            status) [ ! -f {folder["silent"]} ] || sleep 60
                [ "$(cat {folder["power"]})" = on ] || exit 2 ;;
            esac
            exit 0
            """);
    }

    public string Path { get; }

    /// <summary>From now on switching off kills this process.</summary>
    public void Feeds(int processId) => File.WriteAllText(_folder["pid"], $"{processId}");

    /// <summary>From now on it does not answer when it is asked for the power state.</summary>
    public void FallSilent() => File.WriteAllText(_folder["silent"], "");

    public string Power => File.ReadAllText(_folder["power"]);

    /// <summary>The orders that it was given, in order.</summary>
    public string[] Orders => File.Exists(_folder["calls"]) ? File.ReadAllLines(_folder["calls"]) : [];
}
