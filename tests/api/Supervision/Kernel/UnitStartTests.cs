using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>Units that a real systemd starts by itself.</summary>
[Tier(Tier.Default)]
public sealed class UnitStartTests
{
    [Fact]
    public Task A_unit_that_systemd_keeps_restarting_fails_its_check() => RunAsync(async () =>
    {
        Shell("""
            unit app.service StartLimitIntervalSec=0 [Service] Restart=always 'ExecStart=sleep 300'
            manager
            systemctl start app
            """);
        var runner = new ResourceRunner(Local, "/run", TextWriter.Null);
        ResourceOrder probe = OrderFor(new ResourceSpec { Unit = "app" });
        ResourceOrder check = probe with { Action = ResourceAction.Check };
        await runner.RunAsync(probe);

        Crash(1);
        Assert.Equal(ResourceOutcome.Success, (await runner.RunAsync(check)).Outcome);
        Crash(2);
        Crash(3);
        ResourceResult result = await runner.RunAsync(check);

        Assert.Equal(ResourceOutcome.Failed, result.Outcome);
        Assert.Matches("restarted it 3 times", result.Detail);
        Assert.Equal(ResourceOutcome.Success, (await runner.RunAsync(probe)).Outcome);

        static void Crash(int number) => Shell($$"""
            systemctl kill --signal=KILL app
            is_back() { systemctl show app | grep -cxE 'NRestarts={{number}}|SubState=running' | grep -qx 2; }
            await is_back
            """);
    });

    [Fact]
    public Task A_unit_starts_although_earlier_failures_have_used_up_its_start_limit() => RunAsync(async () =>
    {
        Shell("""
            unit app.service StartLimitIntervalSec=1h StartLimitBurst=1 [Service] Type=oneshot 'ExecStart=test -e /run/fixed'
            manager
            not systemctl start app
            touch fixed
            """);
        ResourceOrder start = OrderFor(new ResourceSpec { Unit = "app" }) with { Action = ResourceAction.Start };

        await ExpectAsync(start, ResourceOutcome.Success);
    });

    [Fact]
    public Task A_unit_is_refused_if_anything_starts_it_at_boot_or_on_demand() => RunAsync(async () =>
    {
        Shell("""
            for name in linked wanted needed listener timed watched free own; do
              unit $name.service [Service] 'ExecStart=sleep 300'
            done
            unit front.service Wants=wanted.service BindsTo=needed.service [Service] 'ExecStart=sleep 300'
            unit listener.socket [Socket] ListenStream=/run/listener
            unit timed.timer [Timer] OnActiveSec=1h
            unit watched.path [Path] PathExists=/run/never
            unit manual.target Wants=free.service
            unit own.socket [Socket] ListenStream=/run/own
            printf '[Unit]\nRequires=own.socket\n' >>units/own.service
            printf '[Install]\nWantedBy=manual.target\n' >>units/free.service
            mkdir units/default.target.wants
            ln -s ../{linked.service,front.service,listener.socket,timed.timer} units/default.target.wants
            manager
            systemctl enable free
            systemctl stop linked front wanted needed listener.socket timed.timer
            systemctl start watched.path manual.target own
            """);

        Assert.Matches("each boot .* default.target starts linked.service", await FindingsOfAsync("linked"));
        Assert.Matches("front.service, which starts wanted.service", await FindingsOfAsync("wanted"));
        Assert.Matches("front.service, which starts needed.service", await FindingsOfAsync("needed"));
        Assert.Matches("listener.socket, which starts listener.service", await FindingsOfAsync("listener"));
        Assert.Matches("timed.timer, which starts timed.service", await FindingsOfAsync("timed"));
        Assert.Matches("^error: watched.path is active", await FindingsOfAsync("watched"));
        Assert.Matches("^warning: own.socket .*PartOf=own.service", await FindingsOfAsync("own"));
        Assert.Empty(await FindingsOfAsync("free"));
        Assert.Superset(
            new HashSet<string> { "wanted.service", "needed.service" },
            (await UnitReview.JudgeAsync("front", Local, [], []))!.Tied.ToHashSet());
    });

    private static async Task<string> FindingsOfAsync(string unit)
    {
        (List<string> errors, List<string> warnings) = ([], []);
        await UnitReview.JudgeAsync(unit, Local, errors, warnings);
        return string.Join('\n', [.. errors.Select(text => $"error: {text}"), .. warnings.Select(text => $"warning: {text}")]);
    }
}
