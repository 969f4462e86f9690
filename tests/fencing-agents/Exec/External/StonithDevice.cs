using Cluster.Fencing.Exec.External;

namespace Cluster.Fencing.Exec.Tests.External;

/// <summary>A device of the plug-in <c>stonith</c> whose external plug-in is a small shell script. <c>$HERE</c> is its folder.</summary>
internal sealed class StonithDevice : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IFenceAgent _agent;

    public StonithDevice(string body, bool verified = false, params (string Name, string Value)[] settings)
        : this(body, verified, "plug", settings)
    {
    }

    public StonithDevice(string body, bool verified, string verifierPlug, (string Name, string Value)[] settings)
    {
        var path = _folder.Script("fake", $"""
            #!/bin/sh
            HERE={_folder.Path}
            echo "$*" >> $HERE/calls
            case $1 in
            getconfignames) echo "hostlist community"; exit 0 ;;
            gethosts) echo "$hostlist"; exit 0 ;;
            esac
            {body}
            """);
        _folder.Secret("community", "hunter2hunter2\n");
        var parameters = new Dictionary<string, string> { ["plugin"] = path, ["hostlist"] = "n1 n2" };
        if (verified)
        {
            parameters["verify.agent"] = Verifier(verifierPlug);
        }

        foreach (var (name, value) in settings)
        {
            parameters[name] = value;
        }

        Device = new FenceDevice("dev1", "stonith", ["n1", "n2"], parameters);
        _agent = new StonithAgentFactory().Create(Device, new SecretSource(_folder.Path));
    }

    public FenceDevice Device { get; }

    public string[] Calls => File.Exists(_folder["calls"]) ? File.ReadAllLines(_folder["calls"]) : [];

    public string Read(string name) => File.ReadAllText(_folder[name]);

    public Task<FenceResult> RunAsync(FenceAction action, double seconds = 20, string target = "n1") =>
        _agent.ExecuteAsync(new FenceRequest(target, action, TimeSpan.FromSeconds(seconds)), TestContext.Current.CancellationToken);

    public Task<FenceProbe> ProbeAsync() =>
        _agent.ProbeAsync(new ProbeRequest("n1", TimeSpan.FromSeconds(20)), TestContext.Current.CancellationToken);

    public Task<FenceTargetList> ListAsync() => _agent.ListAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        _folder.Dispose();
    }

    // Tells the power that the plug-in's script wrote.
    private string Verifier(string plugOfVerifier) => _folder.Script("fence_eye", $"""
        #!/bin/sh
        case $(cat) in
        *action=metadata*) echo '<resource-agent name="fence_eye"><parameters><parameter name="{plugOfVerifier}"/></parameters><actions><action name="off"/><action name="reboot"/><action name="status"/></actions></resource-agent>' ;;
        *action=status*) [ "$(cat {_folder.Path}/power 2>/dev/null)" = off ] && exit 2; exit 0 ;;
        *) echo 'an eye must not switch' >&2; exit 1 ;;
        esac
        """);
}
