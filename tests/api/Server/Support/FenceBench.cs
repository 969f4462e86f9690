using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A fence engine with one plug-in, <c>fake</c>, that does what the test says.</summary>
internal sealed class FenceBench
{
    public FenceBench(params FenceDevice[] ofFile)
        : this("fake", ofFile)
    {
    }

    /// <param name="word">The plug-in's name.</param>
    /// <param name="ofFile">The devices of the daemon's own file.</param>
    public FenceBench(string word, params FenceDevice[] ofFile)
    {
        var registry = new FenceAgentRegistry([new Factory(this, word)]);
        var secrets = new SecretSource("/nowhere");
        Engine = new FenceEngine(registry, secrets, FenceDeviceSet.Create(ofFile, registry, secrets));
    }

    public FenceEngine Engine { get; }

    /// <summary>What a probe of a target answers.</summary>
    public Func<string, FenceProbe> Probe { get; set; } = _ => FenceProbe.From(FenceResult.Done(PowerState.On, "power is on"));

    /// <summary>What was really done, in order.</summary>
    public List<FenceAction> Done { get; } = [];

    /// <summary>What an action answers.</summary>
    public Func<FenceRequest, FenceResult> Act { get; set; } = _ => FenceResult.ObservedOff("off");

    public FenceTargetList Targets { get; set; } = new([new FenceTarget("7", "n2", PowerState.On), new FenceTarget("8", "spare", PowerState.Off)], FenceFailure.None, "");

    private sealed class Factory(FenceBench bench, string word) : IFenceAgentFactory
    {
        public string AgentType => word;

        public IReadOnlyList<FenceParameter> Parameters { get; } =
        [
            new("address", Required: true, Secret: false, null, "Where it is."),
            new("port", Required: false, Secret: false, "623", "Its UDP port.") { Type = FenceParameterType.Integer },
            new("password", Required: false, Secret: true, null, "Reference to the password."),
        ];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
        {
            if (device.Parameters.TryGetValue("password", out string? reference))
            {
                secrets.Resolve(reference);
            }

            return new Agent(bench);
        }
    }

    private sealed class Agent(FenceBench bench) : IFenceAgent
    {
        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
        {
            lock (bench.Done)
            {
                bench.Done.Add(request.Action);
            }

            return Task.FromResult(bench.Act(request));
        }

        public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => Task.FromResult(bench.Probe(request.Target));

        public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => Task.FromResult(bench.Targets);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
