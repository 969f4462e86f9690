using Cluster.Fencing.Redfish.Session;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class LoginGuardTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly LoginGuard _guard;

    public LoginGuardTests() => _guard = new LoginGuard(_time);

    [Fact]
    public void Nothing_is_held_back_before_a_refusal_and_after_a_success()
    {
        Assert.Equal(TimeSpan.Zero, _guard.Hold("a", LoginPurpose.Look));
        _guard.Refused("a", null);
        _guard.Accepted();
        Assert.Equal(TimeSpan.Zero, _guard.Hold("a", LoginPurpose.Look));
    }

    [Fact]
    public void Each_refusal_makes_the_hold_longer_up_to_a_bound()
    {
        double[] toSwitch = [5, 10, 20, 40, 60, 60];
        double[] toLook = [60, 120, 240, 480, 960, 1800];
        for (var at = 0; at < toSwitch.Length; at++)
        {
            _guard.Refused("a", null);
            Assert.Equal(toSwitch[at], _guard.Hold("a", LoginPurpose.Switch).TotalSeconds);
            Assert.Equal(toLook[at], _guard.Hold("a", LoginPurpose.Look).TotalSeconds);
        }
    }

    [Fact]
    public void A_node_is_switched_sooner_than_it_is_looked_at()
    {
        _guard.Refused("a", null);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(TimeSpan.Zero, _guard.Hold("a", LoginPurpose.Switch));
        Assert.Equal(TimeSpan.FromSeconds(55), _guard.Hold("a", LoginPurpose.Look));
    }

    [Fact]
    public void Another_password_is_tried_at_once()
    {
        _guard.Refused("a", null);
        Assert.Equal(TimeSpan.Zero, _guard.Hold("b", LoginPurpose.Look));
        _guard.Refused("b", null);
        Assert.Equal(TimeSpan.FromSeconds(60), _guard.Hold("b", LoginPurpose.Look));
    }

    [Fact]
    public void A_service_that_asks_for_more_time_gets_it()
    {
        _guard.Refused("a", TimeSpan.FromSeconds(90));
        Assert.Equal(TimeSpan.FromSeconds(90), _guard.Hold("a", LoginPurpose.Switch));
    }
}
