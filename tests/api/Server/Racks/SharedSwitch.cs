using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Fencing;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>A power switch with a numbered outlet for each machine, as one daemon reaches it.</summary>
/// <param name="machines">By outlet.</param>
/// <param name="requests">Takes the timestamp of each request.</param>
internal sealed class SharedSwitch(RackMachine[] machines, ConcurrentQueue<long> requests) : IFenceAgentFactory, IFenceAgent
{
    public string AgentType => "switch";

    public IReadOnlyList<FenceParameter> Parameters => [];

    public bool IsCutOff { get; set; }

    /// <summary>Whether it knows outlets only by their numbers.</summary>
    public bool NeedsPlugs { get; init; }

    public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => this;

    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        requests.Enqueue(Stopwatch.GetTimestamp());
        if (IsCutOff)
        {
            return Task.FromResult(FenceResult.Failed(FenceFailure.Unreachable, "no route"));
        }

        RackMachine machine =
            machines.Where((each, at) => NeedsPlugs ? request.Plugs.Contains($"{at}") : each.Name == request.Target).Single();
        if (request.Action == FenceAction.Off)
        {
            machine.Set(on: false);
            return Task.FromResult(FenceResult.ObservedOff("off"));
        }

        return Task.FromResult(FenceResult.Done(machine.IsOn() ? PowerState.On : PowerState.Off, "read"));
    }

    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation)
    {
        requests.Enqueue(Stopwatch.GetTimestamp());
        FenceTarget[] outlets = [.. machines.Select((each, at) => new FenceTarget($"{at}", each.Name, PowerState.Unknown))];
        return Task.FromResult(new FenceTargetList(outlets, FenceFailure.None, ""));
    }

    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) => Task.FromResult(
        new FenceAgentDescription(AgentType, "", FenceAgentKind.Power, [FenceAction.Off, FenceAction.Status], [])
        {
            CanList = true,
            AlreadyOff = AlreadyOff.Trust,
        });

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
