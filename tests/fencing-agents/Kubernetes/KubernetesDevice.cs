using Cluster.Tests.KubernetesSimulator;

namespace Cluster.Fencing.Kubernetes.Tests;

/// <summary>A simulated API server and an agent that uses it, with its token in a file as pods get it.</summary>
internal sealed class KubernetesDevice : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private IFenceAgent? _agent;

    private KubernetesDevice(SimulatedApiServer server) => Server = server;

    public SimulatedApiServer Server { get; }

    public static async Task<KubernetesDevice> StartAsync(bool cuts = true, params (string Name, string Value)[] parameters)
    {
        var device = new KubernetesDevice(await SimulatedApiServer.StartAsync());
        device.WriteToken(device.Server.Token);
        await File.WriteAllTextAsync(device._folder["ca.crt"], device.Server.AuthorityPem);
        var all = new Dictionary<string, string>
        {
            ["server"] = device.Server.Address.ToString(),
            ["caFile"] = device._folder["ca.crt"],
            ["tokenFile"] = device._folder["token"],
            ["pollMs"] = "50",
            ["cuttingDrivers"] = "csi.example",
            ["evidence"] = cuts ? "volumes-detached" : "human",
        };
        foreach (var (name, value) in parameters)
        {
            all[name] = value;
            _ = value.Length == 0 && all.Remove(name);
        }

        device._agent = new KubernetesAgentFactory().Create(new FenceDevice("dev1", "kubernetes", ["n1"], all), new SecretSource(device._folder.Path));
        device.Server.AddNode("n1", taints: "example.com/gpu");
        device.Server.AddNode("n2");
        return device;
    }

    /// <summary>Gives n1 what a working node has, and n2 some of it.</summary>
    public void Work()
    {
        Server.AddPod("n1", "db-0", "StatefulSet");
        Server.AddPod("n1", "web-1", "ReplicaSet");
        Server.AddPod("n1", "agent-x", "DaemonSet");
        Server.AddPod("n1", "kube-proxy-n1", mirror: true);
        Server.AddPod("n2", "db-1", "StatefulSet");
        Server.AddAttachment("n1", "csi-aaa");
        Server.AddAttachment("n1", "csi-bbb");
        Server.AddAttachment("n2", "csi-ccc");
    }

    public void WriteToken(string token) => File.WriteAllText(_folder["token"], token + "\n");

    public Task<FenceResult> RunAsync(FenceAction action, double seconds = 20) =>
        _agent!.ExecuteAsync(new FenceRequest("n1", action, TimeSpan.FromSeconds(seconds)), TestContext.Current.CancellationToken);

    public Task<FenceProbe> ProbeAsync(params string[] known) => _agent!.ProbeAsync(
        new ProbeRequest("n1", TimeSpan.FromSeconds(20)) { KnownIdentities = known }, TestContext.Current.CancellationToken);

    public Task<FenceTargetList> ListAsync() => _agent!.ListAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_agent is not null)
        {
            await _agent.DisposeAsync();
        }

        await Server.DisposeAsync();
        _folder.Dispose();
    }
}
