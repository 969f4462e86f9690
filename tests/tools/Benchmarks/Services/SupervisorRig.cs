using Cluster.Api.Contract;
using Cluster.Benchmarks.Scale;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Services;

/// <summary>clusterd and a supervisor on each node, with their defaults.</summary>
internal sealed class SupervisorRig(CancellationToken cancellation) : ServiceRig(cancellation)
{
    protected override string Prepare() => $"""
        mkdir -p run/agents
        export HA_RSCTMP="$PWD/run/agents" HA_VARRUN="$PWD/run/agents"
        until '{ProgramPaths.Clusterctl}' service supervise --endpoint "unix:$PWD/run/api.sock" \
          --membership-socket "$PWD/run/members.sock" --state-directory "$PWD/run/services"
        do sleep 1; done >>supervisor.log 2>&1 &
        exec '{ProgramPaths.Clusterd}' "$@"
        """;

    protected override async Task<int> FormAsync()
    {
        await SettleAsync(running: 0);
        await Machines.ProbeBmcsAsync(Cancellation);
        return await SettleAsync(running: 0);
    }

    protected override async Task<int> PlaceAsync(int holder, RigResource resource)
    {
        string parameters = "{ " + string.Join(", ", resource.Parameters.Select(each => $"{each.Name}: {each.Value}")) + " }";
        string file = Path.Combine(Folder, "services.yaml");
        string services = $"""
            services:
              bench:
                prefer: [{Machines.Nodes[holder - 1].Name}]
                checkEvery: {resource.CheckEvery}s
                resources:
                  - agent: {resource.Agent}
                    parameters: {parameters}
                    checkTimeout: {resource.CheckTimeout}s
                    startTimeout: {resource.StopTimeout}s
                    stopTimeout: {resource.StopTimeout}s

            """;
        await File.WriteAllTextAsync(file, services, Cancellation);
        string endpoint = $"unix:{Machines.Nodes[0].ApiSocket}";
        SystemCommand.Run(ProgramPaths.Clusterctl, ["service", "apply", "-f", file, "--who", "bench", "--endpoint", endpoint]);
        return await SettleAsync(running: 1);
    }

    private async Task<int> SettleAsync(int running)
    {
        await using BenchApi api = new(Machines);
        int leader = 0;
        await UntilAsync(async () =>
        {
            foreach (NodeDefinition node in Machines.Nodes)
            {
                if (await api.TryAskAsync(node) is not { Quorum.Lease.Held: true } seen
                    || seen.Nodes.FirstOrDefault(each => each.Leader) is not { } leading)
                {
                    return $"a leader and a lease on {node.Name}";
                }

                leader = (int)leading.Id;
                if (await api.TryListServicesAsync(node) is not { } list
                    || list.Hosts.Count(host => host.Unavailable is null) != Nodes)
                {
                    return "a supervisor on each node";
                }

                if (list.Services.Count(service => service.State == ServiceState.Running) != running)
                {
                    return "the service to run";
                }
            }

            return null;
        });
        return leader;
    }
}
