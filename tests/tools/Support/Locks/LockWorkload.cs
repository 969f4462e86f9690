using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>
/// What a user does for as long as it is let: takes locks in all modes, converts them, and uses what they guard.
/// </summary>
public static class LockWorkload
{
    private const int Resources = 5;

    private static readonly LockFlags[] s_conversions = [LockFlags.None, LockFlags.NoQueue, LockFlags.ConvDeadlk, LockFlags.AltPr, LockFlags.AltCw];

    /// <summary>
    /// Returns when <paramref name="enough"/> says so, or when the user's machine is off or its locks are lost.
    /// </summary>
    public static async Task RunAsync(LockUser user, int seed, Func<bool> enough)
    {
        Random random = new(seed);
        try
        {
            while (!enough())
            {
                RecordedLock held = await user.LockAsync($"r{random.Next(Resources)}", AnyMode(random), Value(random));
                for (int steps = random.Next(4); steps > 0; steps--)
                {
                    Use(held);
                    await Task.Yield();
                    Use(held);
                    await ConvertAsync(held, AnyMode(random), s_conversions[random.Next(s_conversions.Length)] | Value(random));
                }

                Use(held);
                await held.UnlockAsync();
            }
        }
        catch (Exception e) when (e is OperationCanceledException or LockLostException)
        {
            // The end of its machine.
        }
    }

    private static LockFlags Value(Random random) => random.Next(3) > 0 ? LockFlags.ValBlk : LockFlags.None;

    // Who can write the value block would lose it by a conversion for which its mode is given up; nor may it be content with less.
    private static Task ConvertAsync(RecordedLock held, LockMode mode, LockFlags flags) =>
        held.ConvertAsync(mode, LockCompatibility.IsExclusive(held.Mode) ? flags & ~(LockFlags.ConvDeadlk | LockFlags.AltPr | LockFlags.AltCw) : flags);

    private static LockMode AnyMode(Random random) => (LockMode)random.Next(LockCompatibility.ModeCount);

    private static void Use(RecordedLock held)
    {
        if (held.Mode != LockMode.NL)
        {
            held.Read();
        }

        if (held.Mode is LockMode.CW or LockMode.PW or LockMode.EX)
        {
            held.Write();
        }

        if (held.UsesValue && LockCompatibility.IsExclusive(held.Mode))
        {
            held.SetValue();
        }
    }
}
