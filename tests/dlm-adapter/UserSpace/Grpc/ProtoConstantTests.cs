using System.Reflection;
using Cluster.Locks.Leases;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Programs in other languages know flags and limits only from the .proto files.</summary>
public sealed class ProtoConstantTests
{
    [Fact]
    public void The_flags_are_those_of_the_lock_model_that_a_client_may_send() => Assert.Equal(
        Enum.GetValues<LockFlags>().Except([LockFlags.ForceUnlock, LockFlags.Timeout]).Select(flag => $"{flag} {(int)flag}"),
        Enum.GetValues<Flag>().Select(flag => $"{flag} {(int)flag}"));

    [Fact]
    public void The_limits_of_a_session_are_those_of_the_code()
    {
        FieldInfo greeting = typeof(Server.Reception).GetField("GreetingTimeout", BindingFlags.NonPublic | BindingFlags.Static)!;
        Dictionary<string, int> code = new()
        {
            ["Unspecified"] = 0,
            ["MessageBytes"] = LockdProtocol.MaxMessageBytes,
            ["ResourceBytes"] = ResourceName.MaxBytes,
            ["ValueBlockBytes"] = LockTableOptions.MaxValueBlockSize,
            ["OrphansPerMessage"] = LockdProtocol.MaxOrphans,
            ["GreetingTimeoutMs"] = (int)((TimeSpan)greeting.GetValue(null)!).TotalMilliseconds,
        };

        Assert.Equal(code, Enum.GetNames<Limit>().ToDictionary(name => name, name => (int)Enum.Parse<Limit>(name)));
    }

    [Fact]
    public void The_limits_of_a_lease_are_those_of_the_code() => Assert.Equal(
        (RemoteLease.MaxLength, RemoteLease.ClockRatePercent),
        (TimeSpan.FromMilliseconds((int)LeaseLimit.MaxMs), (int)LeaseLimit.ClockRatePercent));
}
