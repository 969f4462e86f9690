using Cluster.Simulation.Cli;
using Cluster.Simulation.Matrix;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Tests;

/// <summary>Samples of the matrix of planned work and faults, and its command line.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class MatrixTests
{
    [Theory]
    [InlineData("three/drained-reboot/hang/leader/middle/permanent")]
    [InlineData("two/drained-maintenance/cut/worked/end/permanent")]
    [InlineData("three/shutdown/power-loss/bystander/start/passing")]
    [InlineData("five/silent-maintenance/hang/bystander/end/permanent")]
    [InlineData("three/lockd-stop/client-pause/worked/before/permanent")]
    [InlineData("three/reboot/blocked-lock-port/worked/middle/permanent")]
    [InlineData("two-and-arbiter/maintenance/daemon-death/worked-leader/before/permanent")]
    [InlineData("five/silent-maintenance/one-way-cut/worked-leader/start/passing")]
    [InlineData("two/silent-maintenance/daemon-death/worked/start/permanent")]
    [InlineData("two/silent-maintenance/one-way-cut/leader/before/passing")]
    [InlineData("two/drained-maintenance/one-way-cut/worked/middle/passing")]
    [InlineData("two/maintenance/power-loss/leader/end/permanent")]
    [InlineData("two/restart/power-loss/leader/middle/permanent")]
    [InlineData("two/restart/hung-disk/leader/middle/permanent")]
    [InlineData("two/reboot/hang/leader/end/permanent")]
    [InlineData("two/upgrade/power-loss/bystander-of-leader/end/permanent")]
    [InlineData("five/replace-node/hung-disk/bystander-of-leader/before/permanent")]
    [InlineData("three/lockd-stop/blocked-lock-port/leader/end/permanent")]
    [InlineData("two/silent-maintenance/daemon-death/leader/end/passing")]
    [InlineData("two/maintenance/lockd-death/worked-leader/before/permanent")]
    public void Mechanisms_that_are_right_alone_are_right_together(string cell) => AssertClean("--cells", cell);

    [Theory]
    [InlineData("two/silent-maintenance/daemon-death/bystander-of-leader/middle/passing", "9")]
    [InlineData("two/reboot/daemon-hang/leader/start/passing", "7")]
    [InlineData("three/drill/power-loss/bystander-of-leader/middle/passing", "7")]
    [InlineData("five/drill/one-way-cut/leader/middle/permanent", "23")]
    [InlineData("two-and-arbiter/reboot/blocked-lock-port/bystander-of-leader/middle/permanent", "23")]
    [InlineData("three/reboot/blocked-lock-port/bystander-of-leader/middle/permanent", "31")]
    [InlineData("two-and-arbiter/reboot/blocked-lock-port/leader/end/permanent", "53")]
    [InlineData("two/reboot/hung-disk/leader/before/passing", "53")]
    [InlineData("two/remove-node/one-way-cut/worked-leader/before/passing", "41")]
    [InlineData("two/shutdown/daemon-hang/worked-leader/start/passing", "41")]
    [InlineData("two-and-arbiter/move/supervisor-death/worked/start/permanent", "23")]
    [InlineData("three/replace-node/cut/bystander/end/permanent", "23")]
    [InlineData("three/devices/blackout/worked/before/permanent", "23")]
    [InlineData("three/upgrade/blocked-lock-port/bystander-of-leader/start/permanent", "23")]
    [InlineData("two/add-node/blackout/leader/end/permanent", "41")]
    [InlineData("two/drained-reboot/hung-disk/worked/middle/permanent", "41")]
    [InlineData("three/drill/hung-disk/bystander-of-leader/before/permanent", "41")]
    [InlineData("three/devices/cut/worked/before/permanent", "41")]
    [InlineData("two-and-arbiter/silent-maintenance/lockd-death/leader/start/passing", "41")]
    [InlineData("five/reboot/blackout/bystander/before/permanent", "41")]
    [InlineData("two/silent-maintenance/lockd-death/worked-leader/start/passing", "1")]
    [InlineData("five/reboot/blackout/leader/before/permanent", "1")]
    [InlineData("three/votes/cut/worked-leader/end/permanent", "270109")]
    [InlineData("three/silent-maintenance/one-way-cut/leader/start/passing", "270111")]
    [InlineData("two/add-node/power-loss/worked/start/permanent", "270114")]
    [InlineData("two/add-node/one-way-cut/worked/start/passing", "270114")]
    [InlineData("two/silent-maintenance/power-loss/worked-leader/before/passing", "270115")]
    [InlineData("five/drained-reboot/blackout/bystander/start/permanent", "270116")]
    public void A_fault_at_the_worst_moment_is_survived_or_has_a_way_out(string cell, string seed) =>
        AssertClean("--cells", cell, "--seed", seed);

    [Theory]
    [InlineData("three/service-bounce/power-loss/worked/middle/permanent")]
    [InlineData("three/unmanaged/power-loss/worked/middle/permanent")]
    [InlineData("three/unmet-condition/power-loss/leader/middle/permanent")]
    [InlineData("three/service-retry/power-loss/leader/middle/permanent")]
    public void Work_on_a_service_survives_a_fault(string cell) => AssertClean("--cells", cell);

    [Theory]
    [InlineData("two/none/cut/worked/start/permanent", "fails-over")]
    [InlineData("two/none/power-loss/worked/start/permanent", "no-quorum")]
    [InlineData("two/maintenance/hang/leader/end/permanent", "no-quorum")]
    [InlineData("two/service-retry/cut/worked-leader/middle/permanent", "fails-over")]
    [InlineData("three/maintenance/hang/worked/end/permanent", "waits")]
    [InlineData("three/reboot/hang/leader/middle/permanent", "no-quorum")]
    [InlineData("five/none/power-loss/worked/start/permanent", "waits")]
    public void The_forecast_is_what_happens(string cell, string outcome) => Assert.Contains(
        $"forecast: {outcome} 1", AssertClean("--forecast", "--cells", cell, "--max-excused", "0"), StringComparison.Ordinal);

    [Fact]
    public void The_remedy_of_the_status_is_carried_out()
    {
        Cell cell = Assert.Single(Cell.Matching("three/maintenance/hang/worked/end/permanent"));

        CellResult result = CellRun.Run(cell, seed: 7, Mutant.None, lines: 100_000);

        Assert.Equal([Excuse.InMaintenance], result.Judgement!.Excuses);
        Assert.EndsWith("oracle: passed", result.Run.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void Too_many_excuses_fail_a_run()
    {
        using StringWriter output = new();
        string[] line = ["--matrix", "--cells", "three/maintenance/hang/worked/end/permanent", "--max-excused", "99"];

        Assert.Equal(1, new MatrixRunner(Arguments.Parse(line), output).Run());
        Assert.Contains("more than 99 % of the cells are excused", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_sample_is_clean() =>
        Assert.StartsWith("16 of ", AssertClean("--sample", "16", "--seed", "1"), StringComparison.Ordinal);

    [Fact]
    public void A_replay_with_a_trace_takes_the_same_steps()
    {
        Cell cell = Assert.Single(Cell.Matching("three/reboot/hang/leader/middle/permanent"));

        SeedResult replay = CellRun.Run(cell, seed: 7, Mutant.None, lines: 100_000).Run;

        Assert.Equal(CellRun.Run(cell, seed: 7, Mutant.None).Run.Hash, replay.Hash);
        Assert.Contains(replay.Lines, line => line.Contains("fault: hang", StringComparison.Ordinal));
    }

    [Fact]
    public void Each_work_meets_each_fault() => Assert.Equal(
        (Enum.GetValues<Work>().Length * Enum.GetValues<FaultKind>().Length) - 1, // No client runs before a cold start.
        Cell.All.Select(cell => (cell.Work, cell.Fault)).Distinct().Count());

    [Theory]
    [InlineData("--matrix --cells four", "the parts are two,two-and-arbiter,three,five /")]
    [InlineData("--sample 3", "add --matrix")]
    [InlineData("--matrix --locks", "--locks can't be used with --matrix")]
    public void A_wrong_command_line_says_what_to_do(string line, string advice) => Assert.Contains(
        advice, Assert.Throws<FormatException>(() => Arguments.Parse(line.Split(' '))).Message, StringComparison.Ordinal);

    internal static string AssertClean(params string[] options)
    {
        using StringWriter output = new();
        int code = new MatrixRunner(Arguments.Parse(["--matrix", .. options]), output).Run();
        Assert.True(code == 0, output.ToString());
        return output.ToString();
    }
}
