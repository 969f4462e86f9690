using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The supervisors of a <see cref="ServerCluster"/>.</summary>
internal static class ServerServices
{
    private const string Logs = "journalctl --no-hostname --lines=100 --unit=cluster-services; clusterctl service list; "
        + "clusterctl status; tail -n 20 /var/log/postgresql/db.log";

    /// <summary>Runs a test, and shows the supervisors' journals if it fails.</summary>
    public static Task RunServicesAsync(
        this SharedServers servers, Func<ServerCluster, Task> test, params IEnumerable<string> fenced) => servers.RunAsync(
        async cluster =>
        {
            try
            {
                await test(cluster);
            }
            catch
            {
                await cluster.LogServicesAsync();
                throw;
            }
        },
        fenced);

    public static Task<string[]> OnAllAsync(this ServerCluster cluster, string commands) =>
        Task.WhenAll(cluster.Room.Servers.Select(server => server.RunAsync(commands)));

    /// <summary>Runs commands that enable the unit on each server, and waits until all supervisors take part.</summary>
    public static async Task ConsentAsync(this ServerCluster cluster, string commands = "systemctl enable --now cluster-services")
    {
        await cluster.OnAllAsync($"{commands}\nsync");
        await cluster.N1.ServicesAsync("all supervisors", list => list.Hosts.All(host => host.Unavailable is null));
    }

    /// <summary>Asks a server for the services until they meet a condition.</summary>
    public static async Task<ServiceList> ServicesAsync(this Server server, string what, Func<ServiceList, bool> condition)
    {
        ServiceList? list = null;
        await ServerRoom.UntilAsync(what, async () =>
        {
            string text = await server.RunAsync("await eval 'clusterctl service list --json > /run/list'; cat /run/list");
            list = JsonSerializer.Deserialize(text, ApiJson.Default.ServiceList)!;
            return condition(list);
        });
        return list!;
    }

    /// <summary>The one server on which a command succeeds.</summary>
    public static async Task<Server> OnlyServerAsync(this ServerCluster cluster, string command)
    {
        IReadOnlyList<Server> all = cluster.Room.Servers;
        string[] outputs = await Task.WhenAll(all.Select(server => server.RunAsync($"if {command}; then echo found; fi")));
        return Assert.Single(all, server => outputs[server.Number - 1].Contains("found", StringComparison.Ordinal));
    }

    /// <summary>Adds each supervisor's journal and each node's view of the services to the test's output.</summary>
    public static async Task LogServicesAsync(this ServerCluster cluster)
    {
        ServerRoom room = cluster.Room;
        ProcessResult[] results = await Task.WhenAll(room.Servers.Select(
            server => room.TryRunAsync($"echo --- {server.Name}; timeout 90 ssh root@{server.Name} '{Logs}'")));
        ProcessResult outside = await room.TryRunAsync($"tail -n 20 {ServerFiles.RecordFile} answers watch.log writer.log");
        room.Log(string.Concat(results.Append(outside).Select(result => result.Output + result.Error)));
    }
}
