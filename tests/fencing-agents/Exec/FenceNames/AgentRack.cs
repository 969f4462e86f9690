namespace Cluster.Fencing.Exec.Tests.FenceNames;

/// <summary>
/// Devices whose agents are small programs of the fence-agents kind, with everything of a daemon that uses them: the live set, the executor, the prober. Each agent keeps the power of
/// each of its plugs in a file, and writes down what it was called for.
/// </summary>
internal sealed class AgentRack : IAsyncDisposable
{
    public const string Power = "off on reboot status monitor list";
    public const string Fabric = "off on status monitor list";

    private static readonly TimeSpan s_plenty = TimeSpan.FromSeconds(20);
    private readonly TemporaryFolder _folder = new();
    private readonly List<FenceDevice> _devices = [];

    public AgentRack()
    {
        Registry = new FenceAgentRegistry([new ExecAgentFactory()]);
        Set = new FenceDeviceSet(Registry, new SecretSource(_folder.Path));
        Executor = new FenceExecutor(Set);
        Prober = new PathProber(Set, new ProberOptions(), TimeProvider.System);
    }

    public FenceAgentRegistry Registry { get; }

    public FenceDeviceSet Set { get; }

    public FenceExecutor Executor { get; }

    public PathProber Prober { get; }

    /// <summary>Adds a device.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="before">Shell that runs before the agent does its work; <c>$action</c> and <c>$plug</c> are set. It may end the agent.</param>
    /// <param name="actions">What the agent says it can do.</param>
    /// <param name="isAutomatic">Whether it says that it lets nodes in when they join.</param>
    /// <param name="configure">Changes the device, which else names n1 to n3.</param>
    public void Add(string name, string before = "", string actions = Power, bool isAutomatic = false, Func<FenceDevice, FenceDevice>? configure = null)
    {
        var tags = string.Concat(actions.Split(' ').Select(action => $"<action name=\"{action}\"{(isAutomatic && action == "on" ? " automatic=\"1\"" : "")}/>"));
        var path = _folder.Script($"fence_{name}", $"""
            #!/bin/sh
            HERE={_folder.Path}
            input=$(cat)
            action=$(printf '%s\n' "$input" | sed -n 's/^action=//p' | tail -n 1)
            plug=$(printf '%s\n' "$input" | sed -n 's/^plug=//p' | tail -n 1)
            if [ "$action" = metadata ]; then
              echo '<?xml version="1.0" ?><resource-agent name="fence_{name}"><parameters><parameter name="plug"/></parameters><actions>{tags}</actions></resource-agent>'
              exit 0
            fi
            echo "$action $plug" >> $HERE/{name}.calls
            {before}
            case $action in
            off) echo off > $HERE/{name}.$plug ;;
            on) rm -f $HERE/{name}.$plug ;;
            status) [ -e $HERE/{name}.$plug ] && exit 2 ;;
            esac
            exit 0
            """);
        Put(configure is null ? Device(name, path) : configure(Device(name, path)));
    }

    /// <summary>Configures a device as it is.</summary>
    public void Put(FenceDevice device)
    {
        _devices.Add(device);
        Set.Apply(_devices);
        Prober.Know("n9", [new FenceNode("n1"), new FenceNode("n2"), new FenceNode("n3"), new FenceNode("n9")], 3);
    }

    public static FenceDevice Device(string name, string agent) =>
        new(name, "exec", ["n1", "n2", "n3"], new Dictionary<string, string> { ["agent"] = agent, ["orderRetries"] = "0" }) { Version = 1 };

    /// <summary>What an agent was called for, in order: actions and plugs.</summary>
    public string[] Calls(string name) => File.Exists(_folder[$"{name}.calls"]) ? File.ReadAllLines(_folder[$"{name}.calls"]) : [];

    /// <summary>Carries out one action on n3, or on another node, with these devices.</summary>
    public Task<FenceResult> RunAsync(FenceAction action, string devices, bool isAfterCut = false, string target = "n3", TimeSpan? deadline = null) => Executor.ExecuteAsync(
        new FenceAttempt(target, 1, action, deadline ?? s_plenty) { Devices = devices.Split(' '), IsAfterCut = isAfterCut }, TestContext.Current.CancellationToken);

    public Task<PathFinding?> ProbeAsync(string device, string target = "n3") => Prober.ProbeAsync(device, target, TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await Set.DisposeAsync();
        _folder.Dispose();
    }
}
