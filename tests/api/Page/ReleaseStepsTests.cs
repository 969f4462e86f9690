using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

public sealed class ReleaseStepsTests(Browser browser)
{
    [Fact]
    public async Task The_steps_of_a_release_are_shown_as_events_and_in_their_operation()
    {
        FakeCluster cluster = Scenes.Healthy();
        FenceOperationDocument operation = cluster.AddOperation("n3", FenceOperationPhase.SwitchingOn);
        cluster.Replace(operation with { Release = [new("tainted", operation.OpenedAt, "")] });
        cluster.Emit(new()
        {
            Index = 9000,
            WorkloadRelease = new() { Name = "n3", Step = Membership.Protocol.ReleaseStepKind.PodsDeleted },
        });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);

        await page.SeesAsync("n3: pods deleted.");
        await page.Tab.GotoAsync($"{api.Address}#/fencing");
        await page.SeesAsync("Tainted as out of service");
    }
}
