namespace Cluster.Fencing.Tests;

public sealed class ProbeBudgetTests
{
    private static readonly FenceProbe s_on = FenceProbe.From(FenceResult.Done(PowerState.On, "on"));

    private readonly ProbeSchedule _schedule = new(new ProberOptions(), () => 0);
    private readonly Dictionary<string, int> _ranks = Enumerable.Range(0, 30).ToDictionary(at => $"n{at}", at => at % 3);
    private TimeSpan _now;

    [Fact]
    public void After_the_delay_and_a_burst_probes_keep_their_gap_however_often_the_plan_is_renewed() =>
        Assert.Equal([10, 10, 10, 13, 16, 19], Run(6).Select(probe => Math.Round(probe.At.TotalSeconds)));

    [Fact]
    public void First_probes_go_by_rank_and_before_any_repetition() =>
        Assert.Equal(_ranks.Values.Order(), Run(30).Select(probe => probe.Path.Target).Distinct().Select(name => _ranks[name]));

    [Fact]
    public void A_path_with_news_goes_to_the_front_of_the_queue()
    {
        var path = Run(5)[0].Path;

        _schedule.Hurry(path, _now);

        Assert.Equal(path, Run(1)[0].Path);
    }

    private List<(FencePath Path, TimeSpan At)> Run(int count)
    {
        List<(FencePath, TimeSpan)> probes = [];
        while (probes.Count < count)
        {
            var share = new ProbeShare(_ranks, Gap: TimeSpan.FromSeconds(3), Burst: 3, Delay: TimeSpan.FromSeconds(10));
            _schedule.Ration([new("pdu", share)], _now);
            _schedule.Set(_ranks.Keys.Select(name => (new FencePath("pdu", 1, name), TimeSpan.FromSeconds(5))), _now);
            _now += _schedule.Wait(_now)!.Value;
            var path = _schedule.Due(_now)!.Value;
            _schedule.Begin(path, _now);
            _schedule.End(path, PathJudge.Judge(path, s_on, former: null, default, default), _now);
            probes.Add((path, _now));
        }

        return probes;
    }
}
