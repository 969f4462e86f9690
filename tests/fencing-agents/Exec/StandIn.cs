namespace Cluster.Fencing.Exec.Tests;

/// <summary>A script that goes by an agent's name. It keeps each input in a file named after the action.</summary>
internal sealed class StandIn : IDisposable
{
    /// <summary>A bar of outlets, one file for each that is off.</summary>
    public const string Outlets = """
        case $action in
        off) touch $HERE/off-$plug ;;
        status) [ -e $HERE/off-$plug ] && exit 2 ;;
        esac
        exit 0
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly string _path;

    /// <param name="name">Its file name.</param>
    /// <param name="parameters">Its parameters beside <c>plug</c>, as <c>name:type:default</c>, separated by blanks.</param>
    /// <param name="body">What it does.</param>
    /// <param name="calledItself">The name in its metadata, if that is another one.</param>
    public StandIn(string name, string parameters = "", string body = Outlets, string? calledItself = null)
    {
        var tags = string.Concat($"plug {parameters}".Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Tag));
        var actions = string.Concat("off on reboot status list".Split(' ').Select(action => $"<action name=\"{action}\"/>"));
        _path = _folder.Script(name, $"""
            #!/bin/sh
            HERE={_folder.Path}
            input=$(cat)
            action=$(printf '%s\n' "$input" | sed -n 's/^action=//p')
            plug=$(printf '%s\n' "$input" | sed -n 's/^plug=//p')
            printf '%s\n' "$input" >> $HERE/$action.input
            if [ "$action" = metadata ]; then
              echo '<resource-agent name="{calledItself ?? name}"><parameters>{tags}</parameters>'
              echo '<actions>{actions}</actions></resource-agent>'
              exit 0
            fi
            {body}
            """);
    }

    public FenceAgentRegistry Registry { get; } = new([new ExecAgentFactory()]);

    public SecretSource Secrets => new(_folder.Path);

    /// <summary>A device of this agent, with targets separated by commas and parameters as <c>name=value</c>.</summary>
    public FenceDevice Device(string targets, params string[] parameters) => new(
        "dev1",
        "exec",
        targets.Split(',', StringSplitOptions.RemoveEmptyEntries),
        parameters.Append($"agent={_path}").Select(text => text.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]));

    public Task<FenceAgentDescription> DescribeAsync(FenceDevice device) =>
        Registry.Find(device)!.DescribeAsync(device, TestContext.Current.CancellationToken);

    public Task<FenceDeviceFindings> CheckAsync(FenceDevice device) =>
        Registry.CheckAsync(device, Secrets, TestContext.Current.CancellationToken);

    public IFenceAgent Create(FenceDevice device) => Registry.Find(device)!.Create(device, Secrets);

    /// <summary>Runs an action on n1 through the executor, with the device loaded as from a daemon's file.</summary>
    public async Task<FenceResult> RunAsync(FenceDevice device, FenceAction action, double seconds = 60)
    {
        await using var set = FenceDeviceSet.Create([device], Registry, Secrets);
        var attempt = new FenceAttempt("n1", 1, action, TimeSpan.FromSeconds(seconds)) { Devices = [device.Name] };
        return await new FenceExecutor(set).ExecuteAsync(attempt, TestContext.Current.CancellationToken);
    }

    /// <summary>The lines of all inputs for an action.</summary>
    public string[] Input(string action) =>
        File.Exists(_folder[$"{action}.input"]) ? File.ReadAllLines(_folder[$"{action}.input"]) : [];

    public void Dispose() => _folder.Dispose();

    private static string Tag(string parameter)
    {
        string[] parts = [.. parameter.Split(':'), "", ""];
        var options = parts[1] == "select" ? "<option value=\"operator\"/>" : "";
        var fallback = parts[2].Length > 0 ? $" default=\"{parts[2]}\"" : "";
        return $"<parameter name=\"{parts[0]}\" required=\"{(parts[2].Length > 0 ? 1 : 0)}\">"
            + $"<content type=\"{parts[1]}\"{fallback}>{options}</content></parameter>";
    }
}
