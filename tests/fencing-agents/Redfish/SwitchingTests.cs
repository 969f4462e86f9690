using Cluster.Fencing.Tests;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

[Tier(Tier.Default)]
public sealed class SwitchingTests : RedfishTest
{
    [Fact]
    public async Task Off_and_on_are_ordered_and_read_back_and_no_session_stays()
    {
        await StartAsync();
        var device = Device();
        IsObservedOff(await device.RunAsync(FenceAction.Off));
        Assert.False(Power.IsOn());
        await NoSessionIsLeft();
        var on = await device.RunAsync(FenceAction.On);
        Assert.True(on is { Succeeded: true, Evidence: FenceEvidence.None, Power: PowerState.On }, on.Detail);
        Assert.True(Power.IsOn());
        Assert.Equal(["System.1 ForceOff", "System.1 On"], Service.Orders);
        await NoSessionIsLeft();
        Assert.Equal(2, Service.SessionsOpened);
    }

    [Theory]
    [InlineData(FenceAction.Status)]
    [InlineData(FenceAction.Monitor)]
    public async Task Looking_gives_no_order(FenceAction action)
    {
        await StartAsync();
        var result = await Device().RunAsync(action);
        Assert.True(result is { Succeeded: true, Power: PowerState.On }, result.Detail);
        Assert.Empty(Service.Orders);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_order_goes_out_only_if_the_turn_allows_it_after_the_login(bool isInTurn)
    {
        await StartAsync();

        var result = await Device().OffIfAsync(() => Task.FromResult(isInTurn && Service.SessionsOpened == 1));

        Assert.Equal((isInTurn, isInTurn ? 1 : 0), (result.Succeeded, Service.Orders.Count));
        Assert.Equal(!isInTurn, result.Detail.Contains("it got no order", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_is_off_already_is_observed_off_without_an_order()
    {
        await StartAsync();
        Power.Set(false);
        var result = await Device().RunAsync(FenceAction.Off);
        IsObservedOff(result);
        Assert.Contains("without an order", result.Detail, StringComparison.Ordinal);
        Assert.Empty(Service.Orders);
    }

    [Fact]
    public async Task Off_that_is_accepted_and_has_no_effect_is_a_failure_after_two_orders()
    {
        await StartAsync();
        Faults.StaysOn = true;
        var result = await Device().RunAsync(FenceAction.Off, 1.5 * ShortDeadline.Length);
        HasFailed(result, FenceFailure.StillOn, "accepted 2 orders", "by hand");
        Assert.Equal(PowerState.On, result.Power);
        Assert.Equal(["System.1 ForceOff", "System.1 ForceOff"], Service.Orders);
        await NoSessionIsLeft();
    }

    [Fact]
    public async Task An_order_that_the_service_lost_is_given_again()
    {
        await StartAsync();
        Faults.OffOrdersLost = 1;
        IsObservedOff(await Device().RunAsync(FenceAction.Off, 1.5 * ShortDeadline.Length));
        Assert.Equal(2, Service.Orders.Count);
    }

    [Fact]
    public async Task PoweringOff_is_not_off_yet()
    {
        await StartAsync();
        Faults.OffTakes = TimeSpan.FromMilliseconds(700);
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
        Assert.False(Power.IsOn());
        Assert.Single(Service.Orders);
    }

    [Theory]
    [InlineData(PowerState.On, "\"PoweringOff\"", "\"PoweringOn\"", "\"Paused\"")]
    [InlineData(PowerState.Unknown, "null", "false", "0", "\"\"", "\"2\"", "\"Offline\"", "\"\\ud800Off\"", "[\"Off\"]")]
    public Task Nothing_but_Off_is_evidence(PowerState seen, params string[] states) => Task.WhenAll(states.Select(async said =>
    {
        // Each waits for its deadline, so they run together, against services of their own.
        await using var own = new SwitchingTests();
        await own.StartAsync();
        own.Faults.PowerStateJson = said;
        var result = await own.Device().RunAsync(FenceAction.Off, 1.5 * ShortDeadline.Length);
        HasFailed(result, FenceFailure.StillOn);
        Assert.Equal((said, seen), (said, result.Power));
        Assert.Equal((said, seen), (said, (await own.Device().RunAsync(FenceAction.Status)).Power));
    }));

    [Theory]
    [InlineData("\"off\"")]
    [InlineData("\" Off \"")]
    [InlineData("\"OFF\"")]
    public async Task Off_is_understood_in_the_spelling_of_careless_services(string said)
    {
        await StartAsync();
        Faults.PowerStateJson = said;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_power_state_that_is_said_twice_and_differently_is_no_evidence()
    {
        await StartAsync();
        Faults.SaysPowerStateTwice = true;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Device, "'PowerState' appears twice");
    }

    [Fact]
    public async Task An_order_that_collides_is_given_again()
    {
        await StartAsync();
        Faults.ConflictingOrders = 2;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
        Assert.Single(Service.Orders);
    }

    [Fact]
    public async Task An_order_that_collides_to_the_end_is_told_with_the_reason()
    {
        await StartAsync();
        Faults.ConflictingOrders = int.MaxValue;
        HasFailed(await Device().RunAsync(FenceAction.Off, ShortDeadline.Length), FenceFailure.Device, "409", "ResourceInUse");
        Assert.True(Power.IsOn());
    }

    [Fact]
    public async Task An_order_that_the_deadline_cuts_short_does_not_hide_the_refusals_before_it()
    {
        await StartAsync();
        var device = Device();
        await device.RunAsync(FenceAction.Status); // A slow first login would use up the last second.
        Faults.ConflictingOrders = int.MaxValue;
        var off = device.RunAsync(FenceAction.Off, ShortDeadline.Length);
        await Eventually.Holds(() => Faults.ConflictingOrders < int.MaxValue, "the first order to be refused");

        // Less than a second is left after this, however late it ends.
        await Task.Delay(ShortDeadline.Length - TimeSpan.FromSeconds(0.7), TestContext.Current.CancellationToken);
        Faults.BadAnswer = BadAnswer.Silence;
        Faults.BadPath = "/redfish/v1/Systems/System.1/Actions/ComputerSystem.Reset";
        HasFailed(await off, FenceFailure.Device, "409", "ResourceInUse");
    }

    [Fact]
    public async Task A_refusal_is_reported_although_the_service_then_falls_silent()
    {
        await StartAsync();
        var device = Device();
        await device.RunAsync(FenceAction.Status); // A slow first login would use up the time.
        Faults.ConflictingOrders = int.MaxValue;
        var off = device.RunAsync(FenceAction.Off, 2 * ShortDeadline.Length);
        await Eventually.Holds(() => Faults.ConflictingOrders < int.MaxValue, "the first order to be refused");
        Faults.BadAnswer = BadAnswer.Silence;
        Faults.BadPath = "/redfish/v1/Systems/System.1";
        Assert.Contains("ResourceInUse", (await off).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_order_whose_answer_is_lost_is_judged_by_the_power_state()
    {
        await StartAsync();
        Faults.LosesAnswersToOrders = true;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task An_order_without_answer_and_without_effect_is_a_failure()
    {
        await StartAsync();
        Faults.LosesAnswersToOrders = true;
        Faults.StaysOn = true;
        HasFailed(
            await Device().RunAsync(FenceAction.Off, ShortDeadline.Length),
            FenceFailure.Device, "in the middle of an answer");
    }

    [Fact]
    public async Task What_goes_off_by_itself_meanwhile_is_observed_although_the_order_is_refused()
    {
        await StartAsync();
        Faults.RefusesWhatIsSo = true;
        Faults.ConflictingOrders = int.MaxValue;
        var running = Device().RunAsync(FenceAction.Off);
        await Eventually.Holds(() => Service.Requests.Any(each => each.StartsWith("POST /redfish/v1/Systems", StringComparison.Ordinal)), "the order");
        Power.Set(false);
        IsObservedOff(await running);
        Assert.Empty(Service.Orders);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task The_allowed_values_are_found_wherever_the_service_says_them(bool actionInfo, bool hidden)
    {
        await StartAsync();
        Faults.UsesActionInfo = actionInfo;
        Faults.HidesAllowedResets = hidden;
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task The_spelling_of_the_service_is_used_and_ForceOn_where_there_is_no_On()
    {
        await StartAsync();
        Faults.AllowedResets = ["forceoff", "forceon"];
        var device = Device();
        Faults.StaysOn = true;
        var off = device.RunAsync(FenceAction.Off);
        await Eventually.Holds(() => Service.Orders.Count > 0, "the order to power off");
        Power.Set(false);
        await off;
        int given = Service.Orders.Count;
        var on = device.RunAsync(FenceAction.On);
        await Eventually.Holds(() => Service.Orders.Count > given, "the order to power on");
        Power.Set(true);
        await on;
        Assert.Equal("System.1 forceoff", Service.Orders[0]);
        Assert.Equal("System.1 forceon", Service.Orders[^1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_system_that_can_only_be_asked_to_shut_down_is_refused(bool actionInfo)
    {
        await StartAsync();
        Faults.AllowedResets = ["On", "GracefulShutdown", "GracefulRestart"];
        Faults.UsesActionInfo = actionInfo;
        var device = Device();
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Configuration, "ForceOff", "GracefulShutdown");
        Assert.Empty(Service.Orders);
        Assert.Equal((FenceFailure.Configuration, false), ((await device.ProbeAsync()).Failure, (await device.ProbeAsync()).IsSound));
    }

    [Fact]
    public async Task A_value_that_the_service_refuses_after_all_is_told_with_its_words()
    {
        await StartAsync();
        Faults.HidesAllowedResets = true;
        Faults.AllowedResets = ["On"];
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Configuration, "400", "ActionParameterValueNotInList", "another device");
    }

    [Fact]
    public async Task A_system_without_reset_is_told_of()
    {
        await StartAsync();
        Faults.HasNoReset = true;
        HasFailed(await Device().RunAsync(FenceAction.Off), FenceFailure.Configuration, "no reset action");
    }

    [Fact]
    public async Task A_chassis_is_switched_when_the_device_names_it()
    {
        await StartAsync();
        IsObservedOff(await Device(("system", "/redfish/v1/Chassis/System.1")).RunAsync(FenceAction.Off));
        Assert.False(Power.IsOn());
    }

    [Fact]
    public async Task A_manager_is_never_reset_in_place_of_its_machine()
    {
        await StartAsync();
        HasFailed(
            await Device(("system", "/redfish/v1/Managers/BMC")).RunAsync(FenceAction.Off, ShortDeadline.Length),
            FenceFailure.Configuration, "no reset action");
        Assert.DoesNotContain(Service.Requests, each => each.Contains("Manager.Reset", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Several_plugs_of_one_target_must_all_be_off()
    {
        var second = new MemoryPowerSwitch(on: true);
        await StartAsync(options => options with { Systems = [.. options.Systems, new SimulatedSystem("System.2", second)] });
        IsObservedOff(await Device().RunAsync(FenceAction.Off, plugs: ["System.1", "System.2"]));
        Assert.False(Power.IsOn() || second.IsOn());
        second.Set(true);
        Assert.Equal(PowerState.On, (await Device().RunAsync(FenceAction.Status, plugs: ["System.1", "System.2"])).Power);
    }

    [Fact]
    public async Task Cancelling_ends_the_action_at_once_and_closes_its_session()
    {
        await StartAsync();
        Faults.StaysOn = true;
        using var cancel = new CancellationTokenSource();
        var running = Device().RunAsync(FenceAction.Off, cancellation: cancel.Token);
        await Eventually.Holds(() => Service.Orders.Count > 0, "the order");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(TimeSpan.FromSeconds(10)));
        await NoSessionIsLeft();
    }

    [Fact]
    public async Task Many_services_are_switched_at_once()
    {
        const int Count = 24;
        var services = new List<(SimulatedRedfish Service, MemoryPowerSwitch Power, RedfishDevice Device)>();
        try
        {
            for (var at = 0; at < Count; at++)
            {
                var power = new MemoryPowerSwitch(on: true);
                var service = await SimulatedRedfish.StartAsync(new SimulatorOptions
                {
                    Users = [new RedfishUser("admin", Password)],
                    Systems = [new SimulatedSystem("1", power)],
                });
                service.Faults.OffTakes = TimeSpan.FromMilliseconds(500);
                services.Add((service, power, new RedfishDevice(service.Port, Password)));
            }

            var results = await Task.WhenAll(services.Select(each => each.Device.RunAsync(FenceAction.Off)));
            Assert.All(results, IsObservedOff);
            Assert.All(services, each => Assert.False(each.Power.IsOn()));
        }
        finally
        {
            foreach (var (service, _, device) in services)
            {
                await device.DisposeAsync();
                Assert.Equal(0, service.SessionsHeld);
                await service.DisposeAsync();
            }
        }
    }
}
