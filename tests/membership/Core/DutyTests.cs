namespace Cluster.Membership.Tests;

public sealed class DutyTests
{
    [Fact]
    public void Every_duty_is_in_the_list_once()
    {
        IEnumerable<string> written = typeof(IDuty).Assembly.GetTypes()
            .Where(type => !type.IsAbstract && type.IsAssignableTo(typeof(IDuty)))
            .Select(type => type.Name);
        IEnumerable<string> listed = new NodeDriver().Node.Duties.Select(duty => duty.GetType().Name);

        Assert.Equal(written.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }
}
