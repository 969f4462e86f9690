using Cluster.Fencing;
using Cluster.Fencing.Ipmi;

namespace Cluster.Benchmarks.Fencing;

/// <summary>The plug-in <c>ipmi</c>, in this process as in the daemon's.</summary>
internal sealed class NativeTool : IPowerTool
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);

    // As in a cluster, where each node has said what its machine is: the BMC is compared with that in each session.
    private static readonly KnownMachine s_machine = new(
        ["a1234567-89ab-cdef-a123-456789abcdef", "SN-1111"], "", [new FenceNode("n2") { Identities = ["6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2", "SN-2222"] }]);

    private readonly IFenceAgent _agent;

    public NativeTool(int port, string folder)
    {
        FenceDevice device = new("bmc", "ipmi", ["n1"], new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["port"] = $"{port}",
            ["user"] = "admin",
            ["password"] = "file:password",
            ["cipherSuite"] = "3",
        });
        _agent = new IpmiAgentFactory().Create(device, new SecretSource(folder));
    }

    public string Name => "native";

    public Task StatusAsync(CancellationToken cancellation) => RunAsync(FenceAction.Status, cancellation);

    public async Task OffAsync(CancellationToken cancellation)
    {
        FenceResult result = await RunAsync(FenceAction.Off, cancellation);
        if (result.Evidence != FenceEvidence.ObservedOff)
        {
            throw new InvalidOperationException($"off gave no evidence: {result.Detail}");
        }
    }

    public Task OnAsync(CancellationToken cancellation) => RunAsync(FenceAction.On, cancellation);

    public ValueTask DisposeAsync() => _agent.DisposeAsync();

    private async Task<FenceResult> RunAsync(FenceAction action, CancellationToken cancellation)
    {
        FenceResult result = await _agent.ExecuteAsync(new FenceRequest("n1", action, s_deadline) { Machine = s_machine }, cancellation);
        return result.Succeeded ? result : throw new InvalidOperationException($"{action} failed: {result.Detail}");
    }
}
