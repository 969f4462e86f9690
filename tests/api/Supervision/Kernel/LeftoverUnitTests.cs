using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Tests.Enclosure;

namespace Cluster.Api.Cli.Tests;

/// <summary>Units under a real systemd.</summary>
[Tier(Tier.Default)]
public sealed class LeftoverUnitTests
{
    [Fact]
    public Task A_stop_lasts_until_nothing_of_the_unit_runs() => RunAsync(async () =>
    {
        Shell("""
            cp /bin/sleep bin/worker
            unit app.service Wants=shared.service [Service] KillMode=process \
              'ExecStart=sh -c "/run/bin/worker 300 & exec sleep 300"'
            unit shared.service [Service] 'ExecStart=sleep 300'
            unit 'a\x2db.service' PartOf=app.service Before=app.service [Service] 'ExecStart=sleep 300'
            unit slow.service 'BindsTo=a\x2db.service' [Service] 'ExecStart=sleep 300' \
              'ExecStop=sh -c "sleep 2; touch /run/saved"'
            unit app.timer PartOf=app.service [Timer] OnActiveSec=1h
            manager
            systemctl start app.timer
            """);
        ResourceOrder app = OrderFor(new ResourceSpec { Unit = "app" });
        Assert.Null(await ProbeAsync(app));

        Shell("systemctl start app; await runs worker; systemctl stop app; systemctl daemon-reload");
        Assert.Matches("app.service has left worker", await ProbeAsync(app));
        Assert.Null(await StopAsync(app));

        Shell("not runs worker; systemctl start slow");
        Assert.Matches("b.service is still active", await ProbeAsync(app));
        Assert.Null(await StopAsync(app));

        Shell("rm saved; systemctl start app slow; await runs worker");
        Assert.Null(await StopAsync(app));
        Shell("test -e saved; not runs worker; systemctl is-active shared");
    });

    [Fact]
    public Task A_unit_that_only_groups_others_is_refused_with_the_unit_to_use() => RunAsync(async () =>
    {
        Shell("""
            unit plain.service [Service] Type=oneshot RemainAfterExit=yes ExecStart=/bin/true
            unit shop.target Wants=plain.service
            unit part.service PartOf=whole.target [Service] ExecStart=/bin/true
            unit whole.target Wants=part.service
            cp /lib/systemd/system/postgresql{,@}.service units
            manager
            """);
        Assert.Empty(await ErrorsOfAsync("plain"));
        Assert.Empty(await ErrorsOfAsync("whole.target"));
        Assert.Matches("name plain.service instead", await ErrorsOfAsync("shop.target"));
        Assert.Matches("name postgresql@INSTANCE.service instead", await ErrorsOfAsync("postgresql"));

        Shell("""
            mkdir units/postgresql.service.wants
            ln -s ../postgresql@.service units/postgresql.service.wants/postgresql@15-main.service
            systemctl enable postgresql
            """);
        Assert.Matches("name postgresql@15-main.service instead", await ErrorsOfAsync("postgresql.service"));
        Assert.Matches("run 'systemctl disable postgresql.service'", await ErrorsOfAsync("postgresql@15-main"));

        Shell("systemctl disable postgresql");
        Assert.Empty(await ErrorsOfAsync("postgresql@15-main"));
    });

    private static async Task<string> ErrorsOfAsync(string unit)
    {
        List<string> errors = [];
        await UnitReview.JudgeAsync(unit, Local, errors, []);
        return string.Join('\n', errors);
    }
}
