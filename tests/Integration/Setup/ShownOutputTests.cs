using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The output that the manual shows is what the commands print.</summary>
[Tier(Tier.Full)]
public sealed class ShownOutputTests(DebianPackage package)
{
    private const string Lock = "await clusterctl lock invoice-7 --socket /run/lockd.sock --";

    [Fact]
    public async Task A_healthy_cluster_looks_as_the_manual_shows()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.RunAsync(1, $"{Lock} true\nclusterctl token issue --role viewer --name doctor > viewer.token");
        await cluster.RunAsync(2, $"""
            {Lock} true
            {Lock} timeout 300 sh -c 'touch held; while [ -e held ]; do sleep 0.2; done' &> /dev/null &
            await test -e held
            """);
        await cluster.RunAsync(1, $"{Lock} touch granted &> /dev/null &");

        ManualTranscript status = new(cluster, "docs/operating/status.md");
        await status.NextAsync(until: "prod: healthy");
        await status.NextAsync(until: "all run [0-9.]+[[:space:]]*$");
        await status.NextAsync(until: "n1 +process");
        ManualTranscript devices = new(cluster, "docs/fencing/devices.md");
        await devices.NextAsync(until: "ready");

        await cluster.RunAsync(1, "rm held; await test -e granted");
        await cluster.RunAsync(1, "USER=root clusterctl fence n2 --reason smoke --wait --yes");
        ManualTranscript operations = new(cluster, "docs/fencing/operations.md");
        await operations.NextAsync(until: "powered-on");
        Assert.All([status, devices, operations], page => Assert.True(page.IsDone));
    }

    [Fact]
    public async Task The_incident_goes_as_the_manual_shows()
    {
        Assert.SkipUnless(Programs.Installed("nft"), Programs.Missing("nft"));
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await using LockdClient holder = await ConnectAsync(cluster, 2);
        await using LockdClient waiter = await ConnectAsync(cluster, 1);
        HeldLock held = await holder.LockAsync("invoice-7", LockMode.EX);
        Task<HeldLock> waiting = waiter.LockAsync("invoice-7", LockMode.EX).AsTask();
        ManualTranscript incident = new(cluster, "docs/operating/incident.md");

        await OnSurvivorsAsync(cluster, """
            nft 'table ip outage { chain out { type filter hook input priority 0; ip saddr 10.0.1.2 drop; }; }'
            """);
        cluster.Machines.Power(2).Off();
        await cluster.RunAsync(1, """await shows '"number": *3' clusterctl fence history n2 --json""");
        await incident.NextAsync(until: "running");
        await incident.NextAsync(until: "running");
        Assert.False(waiting.IsCompleted);

        await incident.NextAsync();
        await using HeldLock granted = await Eventually.Ends(waiting, "the lock on n1");
        Assert.True(granted.Token > held.Token);

        await OnSurvivorsAsync(cluster, "nft delete table ip outage");
        cluster.Machines.Power(2).On();
        await cluster.RunAsync(1, "await shows 'n2 +up' clusterctl nodes");
        await incident.NextAsync(until: "healthy");
        await incident.NextAsync(until: "prod: healthy");
        Assert.True(incident.IsDone);
    }

    [Fact]
    public async Task A_pause_goes_as_the_manual_shows()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.RunAsync(1, ManualPage.Script("docs/operating/tolerance.md"));
        await using LockdClient holder = await ConnectAsync(cluster, 2);
        await using HeldLock held = await holder.LockAsync("invoice-7", LockMode.EX);
        await cluster.HealthyAsync();
        ManualTranscript tolerance = new(cluster, "docs/operating/tolerance.md");

        await cluster.RunAsync(2, "pid=$(<$MACHINE/clusterd.pid); kill -STOP $pid; (sleep 16; kill -CONT $pid) &> /dev/null &");
        await tolerance.NextAsync(until: "n2 +suspect");
        await tolerance.NextAsync(until: "cause: pause");
        await tolerance.NextAsync(until: "settings set");

        Assert.True(tolerance.IsDone);
        Assert.False(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_service_goes_as_the_manual_shows()
    {
        const string Page = "docs/operating/services.md";
        const string Addresses = "ip -o -4 address";
        Assert.SkipUnless(File.Exists("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"), "resource-agents is not installed");
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        string[] commands = ManualPage.Commands(Page);
        string[] files = [.. ManualBlock.In("yaml").Where(block => block.Page == Page).Select(block => block.Code)];
        for (int node = 1; node <= 3; node++)
        {
            await cluster.RunAsync(node, commands[0].With("apt install resource-agents", ""));
        }

        await cluster.RunAsync(1, $$"""
            cat > web.yaml <<'END'
            {{files[0]}}END
            cat > db.yaml <<'END'
            {{files[1]}}END
            supervisors() { clusterctl service list --json | grep -oE '"supervisor": *[0-9]' | wc -l; }
            await shows '^3$' supervisors
            """);
        await cluster.ExpectAsync(1, commands[1], "web is running on n");
        ManualTranscript services = new(cluster, Page);
        await services.NextAsync(until: "running");
        Assert.True(services.IsDone);

        await cluster.ExpectAsync(1, commands[2], "web is running on n2", @"web is stopped\.\s+web is running");
        await cluster.ExpectAsync(1, $"sed -i s/0.100,/0.102,/ web.yaml\n{commands[4]}", "web was changed");
        await cluster.ExpectAsync(1, "clusterctl service apply -f db.yaml --dry-run", "db would be created");

        await cluster.ExpectAsync(1, $"clusterctl service move web n1 --wait; {Addresses}", @"\.0\.102/24");
        Assert.DoesNotMatch(@"\.0\.10[02]/24", await cluster.RunAsync(1, $"clusterctl drain n1 --wait; {Addresses}"));
        await cluster.RunAsync(2, "await shows 'running +n[23]' clusterctl service list");
        await cluster.ExpectAsync(2, "clusterctl service stop web --wait; clusterctl service remove web", "web was removed");
    }

    private static async Task OnSurvivorsAsync(ManualCluster cluster, string commands)
    {
        await cluster.RunAsync(1, commands);
        await cluster.RunAsync(3, commands);
    }

    private static async Task<LockdClient> ConnectAsync(ManualCluster cluster, int node)
    {
        await cluster.RunAsync(node, "await clusterctl lock job --socket /run/lockd.sock -- true");
        return await LockdClient.ConnectAsync(cluster.Machines.LockdSocket(node), "default");
    }
}
