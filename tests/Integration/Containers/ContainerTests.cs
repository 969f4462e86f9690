using System.Runtime.InteropServices;
using Cluster.Integration.Tests.Languages;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Containers;

/// <summary>The daemons and their clients with the namespaces, users and options of the chart; see <c>workers.sh</c>.</summary>
[Tier(Tier.Shipped)]
public sealed class ContainerTests
{
    private const string Locked = "clusterctl lock job -w 300 -- sh work";

    [Fact]
    public Task A_lock_passes_on_when_its_container_or_its_keeper_has_ended() => RunAsync(1, $"""
        up n1
        pod first n1 {Locked}; works first
        pod second n1 sh -c '{Locked}; sleep 600'
        is_kept n1
        kill -9 $(init_of first); works second

        pod third n1 sh -c '{Locked}; sleep 600'
        kill -9 $(init_of second); works third

        pod fourth n1 {Locked}
        kill -9 $(pgrep -P $(pgrep -P $(init_of third))); works fourth

        kill -TERM $(init_of fourth)
        await grep -q 'Ended processes' fourth.log
        pod fifth n1 {Locked}; works fifth
        """);

    [Fact]
    public Task An_orphan_lasts_as_long_as_the_container_in_which_its_command_runs() => RunAsync(1, $"""
        up n1
        pod first n1 sh -c '{Locked}; sleep 600'; works first
        front=$(pgrep -P $(init_of first))
        kill -STOP $front; kill -9 $(pgrep -P $front) $front
        await grep -q 'leaves 1 orphans' lockd-n1.log
        pod second n1 {Locked}
        is_kept n1
        kill -9 $(init_of first); works second
        """);

    [Theory]
    [InlineData("import clusterd; held = clusterd.Locks(connect_timeout=90).acquire('job')")]
    [InlineData("""
        import grpc, lock_service_pb2 as messages, lock_service_pb2_grpc as service
        channel = grpc.insecure_channel('unix:/run/lockd/grpc.sock', [('grpc.default_authority', 'localhost')])
        call = service.LockServiceStub(channel).Lock(messages.LockRequest(id='one', space='default', resource='job'))
        next(each for each in call if each.HasField('granted'))
        """)]
    public async Task Python_and_gRPC_clients_keep_a_lock_until_they_are_killed(string take)
    {
        using Workplace place = await Workplace.CreateAsync("grpc_python_plugin");
        File.WriteAllText(place["take.py"], $"{take}\nimport os; os.system('sh work')\n");
        await RunAsync(place, 1, $"""
            {place.Example("developing/grpc.md", "--grpc_out")}
            cp -r '{RepositoryLayout.Root}/api/Python/clusterd' .; chmod -R a+rX clusterd *.py
            up n1
            clusterctl lock joined --socket n1/lockd/lockd.sock -w 90 -- true
            pod first n1 python3 take.py; works first
            stop TERM lockd-n1 clusterd-n1; test $codes = 00
            up n1
            pod second n1 {Locked}
            is_kept n1
            kill -9 $(init_of first); works second
            """);
    }

    [Fact]
    public Task A_lock_and_a_request_survive_the_end_of_either_daemon_or_both() => RunAsync(1, $"""
        up n1
        pod first n1 {Locked}; works first
        pod second n1 {Locked}
        is_kept n1
        stop KILL lockd-n1; lockd n1; is_kept n1
        stop KILL clusterd-n1; clusterd n1; is_kept n1
        stop KILL lockd-n1 clusterd-n1; up n1; is_kept n1
        stop TERM clusterd-n1; test $codes = 0; clusterd n1; is_kept n1
        stop TERM lockd-n1 clusterd-n1; test $codes = 00
        kill -9 $(init_of first)
        up n1; works second
        """);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Tier(Tier.Full)]
    public Task They_survive_a_rollout_and_a_reinstallation(int workers) => RunAsync(workers, $"""
        all=$(seq -f n%g $WORKERS)
        up $all
        pod first n1 {Locked}; works first
        pod second n2 {Locked}
        is_kept n2
        for each in $all; do
          stop TERM lockd-$each clusterd-$each; test $codes = 00
          up $each; is_kept $each
        done
        test "$(grep -l 'Stopping as a member' clusterd-*.log)" = clusterd-n1.log
        stop TERM $(printf 'lockd-%s ' $all) $(printf 'clusterd-%s ' $all)
        up $all; is_kept n2
        kill -9 $(init_of first); works second
        """);

    [Fact]
    [Tier(Tier.Full)]
    public Task A_drained_worker_ends_its_locks_and_leaves() => RunAsync(3, $"""
        up n1 n2 n3
        pod first n1 {Locked}; works first
        pod second n2 {Locked}
        is_kept n2
        ctl n1 drain n1
        stop TERM lockd-n1 clusterd-n1; test $codes = 00
        works second
        await grep -q 'clusterd is stopping' first.log
        """);

    [Fact]
    [Tier(Tier.Full)]
    public Task A_worker_that_returns_too_late_ends_its_locks_before_they_pass_on() => RunAsync(3, $"""
        for each in 1 2 3; do TOLERANCE=10s configure $each; done
        up n1 n2 n3
        pod first n1 {Locked}; works first
        pod second n2 {Locked}
        is_kept n2
        stop KILL lockd-n1 clusterd-n1
        await grep -q 'n1.* is down' clusterd-n2.log
        up n1; works second
        await grep -q 'has been down' first.log
        """);

    [Fact]
    [Tier(Tier.Full)]
    public Task While_the_kubelet_answers_a_lock_outlasts_the_tolerance_and_the_grace() => RunAsync(3, $$"""
        for each in 1 2 3; do TOLERANCE=10s configure $each; done
        python3 -m http.server --bind 127.0.0.1 ${ports[6]} &> /dev/null &
        export CLUSTER_KUBELET=127.0.0.1:${ports[6]}
        up n1 n2 n3
        pod first n1 {{Locked}}; works first
        pod second n2 {{Locked}}
        is_kept n2
        stop TERM lockd-n1 clusterd-n1
        lockd n1; sleep 90; clusterd n1
        await grep -qi resumed lockd-n1.log
        is_kept n2
        kill -9 $(init_of first); works second
        """);

    [Fact]
    [Tier(Tier.Full)]
    public Task A_worker_without_daemons_blocks_only_its_own_lock_and_keeps_it_when_another_joins() => RunAsync(3, $$"""
        python3 -m http.server --bind 127.0.0.1 ${ports[6]} &> /dev/null &
        export CLUSTER_KUBELET=127.0.0.1:${ports[6]}
        up n1 n2 n3
        pod first n1 {{Locked}}; works first
        pod second n2 {{Locked}}
        is_kept n2
        stop TERM lockd-n1 clusterd-n1
        for node in n2 n3; do
          for each in $(seq 6); do clusterctl lock $node-$each --socket $node/lockd/lockd.sock -w 30 -- true; done
        done
        up n1
        await grep -qi resumed lockd-n1.log
        is_kept n3
        kill -9 $(init_of first); works second
        """);

    [Fact]
    public Task Lockd_waits_out_a_drain() => RunAsync(1, $"""
        up n1
        await ctl n1 drain n1
        await grep -q 'Serving no locks' lockd-n1.log
        await ctl n1 drain n1 --end
        pod first n1 {Locked}; works first
        """);

    private static async Task RunAsync(int workers, string commands)
    {
        using Workplace place = await Workplace.CreateWithoutGrpcAsync();
        await RunAsync(place, workers, commands);
    }

    private static async Task RunAsync(Workplace place, int workers, string commands)
    {
        Script probe = place.Start("unshare --pid --mount --net --fork --mount-proc setpriv --reuid 4711 pgrep --version");
        Assert.SkipUnless(await probe.ExitAsync() == 0, $"this user can't make containers: {probe}");

        Script script = place.Start($"""
            export CLUSTERCTL='{ProgramPaths.Clusterctl}' RUNTIME='{RuntimeEnvironment.GetRuntimeDirectory()}/../../..'
            CLUSTERD='{ProgramPaths.Clusterd}' LOCKD='{ProgramPaths.Lockd}' WORKERS={workers}
            ports=({string.Join(' ', FreePorts.Take(7))})
            . '{RepositoryLayout.Root}/tests/Integration/Containers/workers.sh'
            {commands}
            """);

        Assert.True(await script.ExitAsync(TimeSpan.FromMinutes(8)) == 0, script.ToString());
        TestContext.Current.TestOutputHelper?.WriteLine(script.ToString());
    }
}
