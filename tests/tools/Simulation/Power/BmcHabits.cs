using Cluster.Membership.Protocol;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Power;

/// <summary>
/// What a sound power switch does in a world with slow devices. An order takes effect at any moment within its attempt's
/// deadline. After a change of power the switch may be silent, or refuse the opposite order. Each of these ends by itself.
/// </summary>
internal sealed class BmcHabits(World world, RandomStream random)
{
    private (AttemptAction Action, long Until) _refused;

    /// <summary>Whether its agent ends an attempt when it gets no answer. Other agents ask until the deadline.</summary>
    public bool HasImpatientAgent { get; } = random.Chance(0.3);

    public long SilentUntil { get; private set; }

    public bool WasSilent => SilentUntil > 0;

    public bool IsSilent => world.Now < SilentUntil;

    /// <summary>A cell has slow devices throughout. Other worlds must recover in a time that is made for quick ones.</summary>
    public bool Apply => world.Plan.Cell is not null || world.Now < world.FaultsEnd;

    private long Deadline => SimTime.Of(world.Plan.Fencing.AttemptDeadline);

    /// <summary>A drill rightly fails with its first attempt, so its switches only take time.</summary>
    private bool MayFail => world.Plan.Cell?.Work != Work.Drill;

    public bool Refuses(AttemptAction action) => action == _refused.Action && world.Now < _refused.Until;

    public void FallSilent(long span) => SilentUntil = Math.Max(SilentUntil, world.Now + span);

    /// <summary>An attempt begins, and now and then finds the switch in a restart.</summary>
    public void Approached()
    {
        if (MayFail && random.Chance(0.15))
        {
            FallSilent(PartOf(Deadline, 1.2));
        }
    }

    /// <summary>The time from an accepted order to its effect.</summary>
    /// <param name="action">What was ordered.</param>
    /// <param name="left">What remains of the attempt's deadline.</param>
    public long Takes(AttemptAction action, long left) => random.Between(0, 1) switch
    {
        _ when action == AttemptAction.SwitchOn => PartOf(left, 0.1),
        < 0.2 => Math.Min(left, random.LogMs(2, 60)),
        < 0.35 => left - PartOf(left, 0.02),
        _ => PartOf(left, 1),
    };

    /// <summary>The order has taken effect.</summary>
    public void Switched(AttemptAction action)
    {
        if (MayFail && random.Chance(0.25))
        {
            FallSilent(PartOf(Deadline, 0.5));
        }

        if (MayFail && random.Chance(0.3))
        {
            // A supply rests briefly after "off", and the firmware's self-test after "on" takes longer.
            _refused = action == AttemptAction.SwitchOff
                ? (AttemptAction.SwitchOn, world.Now + PartOf(Deadline, 0.2))
                : (AttemptAction.SwitchOff, world.Now + PartOf(Deadline, 0.75));
        }
    }

    private long PartOf(long span, double max) => (long)(random.Between(0, max) * span);
}
