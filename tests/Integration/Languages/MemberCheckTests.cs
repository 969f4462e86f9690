using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Languages;

/// <summary>The conformance kit passes the samples and both lock managers, and catches a planted fault for each duty.</summary>
[Tier(Tier.Full)]
public sealed class MemberCheckTests
{
    private const string Python = "--group shards -- python3 member.py {socket} shards --history";

    private static string Store => $"--group store -- '{ProgramPaths.Find("docs/samples/store", "store")}' {{socket}}";

    [Sample]
    [Fact]
    public Task The_store_passes_a_crash_of_all_its_members() => PassesAsync($"--faults crash-all {Store}");

    [Fact]
    public Task The_store_passes() => PassesAsync(Store);

    [Fact]
    public Task The_Python_sample_passes() => PassesAsync(Python);

    [Theory]
    [InlineData("in-process {socket} {address}")]
    [InlineData("lockd {lockd}")]
    public Task A_lock_manager_passes(string manager) =>
        PassesAsync($"--group turns --no-recovery -- '{ProgramPaths.Find("docs/samples/turns", "turns")}' {{node}} {manager}");

    [Theory]
    [InlineData("lease", "cut", " and now_ns() < self.lease.deadline_ns", "")]
    [InlineData("reports", "freeze", "reports=True", "reports=False")]
    [InlineData("drain", "drain", "if is_draining:", "if False:")]
    [InlineData("recovery", "crash", "for gone in start.departed:", "for gone in []:")]
    [InlineData("tokens", "crash", "self.generation = start.generation", "self.generation = 1000 - start.generation")]
    [InlineData("progress", "crash", "self.last_request += 1", "if start.departed: return\n        self.last_request += 1")]
    [InlineData("history", "crash", "{shard} {self.generation}", "{shard}")]
    [InlineData(
        "evidence",
        "hang",
        "self.is_ready = False\n",
        "self.is_ready = False\n"
            + "            self.note(f'recovered {n}' for n in ('n1', 'n2', 'n3') if event.group_stop.departed)\n")]
    [InlineData(
        "exclusion",
        "crash",
        "self.work(self.shards)",
        "self.busy = __import__('threading').Timer(2, self.work, [self.shards]); self.busy.start()")]
    public async Task A_planted_fault_is_caught(string duty, string faults, string right, string wrong)
    {
        using Workplace place = await PythonPlaceAsync();
        string sample = await File.ReadAllTextAsync(place["member.py"], TestContext.Current.CancellationToken);
        Assert.Contains(right, sample, StringComparison.Ordinal);
        sample = sample.Replace(right, wrong, StringComparison.Ordinal).Replace(
            "        if is_serving:\n",
            "        if is_serving and not (hasattr(self, 'busy') and self.busy.is_alive()):\n",
            StringComparison.Ordinal);
        await File.WriteAllTextAsync(place["member.py"], sample, TestContext.Current.CancellationToken);

        (int code, string output) = await CheckAsync(place, $"--faults {faults} {Python}");

        Assert.True(code == 1 && output.Contains($"the duty '{duty}' is broken", StringComparison.Ordinal), output);
        Assert.Matches(@"with: clusterctl demo check-member --group shards --seed \d+ --faults \S+ -- python3 ", output);
        Assert.True(File.Exists(Regex.Match(output, @"The history is (\S+),").Groups[1].Value), output);
    }

    private static async Task PassesAsync(string arguments)
    {
        using Workplace place = arguments == Python ? await PythonPlaceAsync() : await Workplace.CreateWithoutGrpcAsync();
        (int code, string output) = await CheckAsync(place, arguments);
        Assert.True(code == 0 && output.Contains("Every duty was kept", StringComparison.Ordinal), output);
    }

    private static async Task<Workplace> PythonPlaceAsync()
    {
        Assert.SkipUnless(Directory.Exists("/usr/lib/python3/dist-packages/google/protobuf"), "not installed: python3-protobuf");
        Workplace place = await Workplace.CreateWithoutGrpcAsync("protoc");
        await place.RunAsync("protoc -I proto --python_out=. Protocol/member.proto Protocol/events.proto");
        return place;
    }

    private static async Task<(int Code, string Output)> CheckAsync(Workplace place, string arguments)
    {
        Script kit = place.Start($"TMPDIR=$PWD exec clusterctl demo check-member {arguments}");
        return (await kit.ExitAsync(TimeSpan.FromMinutes(10)), kit.ToString());
    }
}
