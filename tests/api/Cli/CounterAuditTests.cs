using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Api.Cli.Tests;

/// <summary>The audit judges the demo and the chaos tests, so it must notice what a broken lock would cause.</summary>
public sealed class CounterAuditTests : IDisposable
{
    private const string Name = "user-space.0";

    private readonly TemporaryFolder _folder = new();
    private readonly SharedCounter _counter;
    private readonly WorkloadJournal _journal;

    public CounterAuditTests()
    {
        Directory.CreateDirectory(_folder["shared"]);
        _counter = new SharedCounter(_folder[$"shared/{Name}"]);
        _journal = new WorkloadJournal(_folder["journal"]);
    }

    public void Dispose()
    {
        _journal.Dispose();
        _counter.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Writers_that_die_just_before_or_after_their_write_leave_the_count_exact()
    {
        Add(token: 5, writer: 1);
        _journal.Intend(Name, 2, 6, 1);
        _counter.Increment(7, 2, value => _journal.Intend(Name, value, 7, 2));

        CounterAudit audit = Audit();

        Assert.Equal((true, true, 1), (audit.Exact, audit.TokensIncreasing, audit.InDoubt));
        Assert.Equal((2L, 7UL), (audit.Operations["user-space"], audit.GreatestToken["user-space"]));
    }

    [Fact]
    public void Two_holders_at_once_show_as_an_overwritten_increment()
    {
        _journal.Confirm(Name, _counter.Increment(5, 1, _ => Add(token: 6, writer: 2)), 5, 1);

        AssertFails("increment 1 confirmed by 2 is not on the disk");
    }

    [Fact]
    public void A_token_that_was_granted_twice_is_found()
    {
        _counter.Increment(6, 1, _ =>
        {
            Add(token: 5, writer: 2);
            Add(token: 6, writer: 2);
        });

        Assert.False(Audit().TokensIncreasing);
    }

    [Fact]
    public void A_write_under_another_token_than_the_confirmed_one_fails()
    {
        _journal.Confirm(Name, _counter.Increment(5, 1, value => _journal.Intend(Name, value, 6, 1)), 6, 1);

        AssertFails("no workload confirmed it");
    }

    [Fact]
    public void The_disk_refuses_a_used_token_and_the_report_of_that_fails_the_audit()
    {
        Add(token: 5, writer: 1);
        _journal.Wrong(Assert.Throws<TokenRefusedException>(() => Add(token: 5, writer: 2)).Message);

        AssertFails("token 5 was refused");
    }

    [Fact]
    public void A_run_without_any_increment_fails() => AssertFails("no counter was ever incremented");

    private void Add(ulong token, ulong writer) => _journal.Confirm(
        Name, _counter.Increment(token, writer, value => _journal.Intend(Name, value, token, writer)), token, writer);

    private CounterAudit Audit() => CounterAudit.Run(_folder["shared"], [_folder["journal"], _folder["never-started"]]);

    private void AssertFails(string problem)
    {
        CounterAudit audit = Audit();
        Assert.False(audit.Exact);
        Assert.Contains(problem, Assert.Single(audit.Problems), StringComparison.Ordinal);
    }
}
