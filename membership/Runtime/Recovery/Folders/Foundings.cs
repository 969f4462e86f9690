using Cluster.Membership;

namespace Cluster.Recovery;

/// <summary>
/// Numbers of foundings. A copy does not know what was founded after it was made: of two that begin from equal copies the second would number everything as the first did. So whoever begins
/// the second one names the first.
/// </summary>
internal static class Foundings
{
    /// <summary>The number of the next founding.</summary>
    /// <param name="copy">That of the copy from which it begins.</param>
    /// <param name="last">The number of the last one that ran, when it is later than the copy's; otherwise 0.</param>
    /// <param name="steps">How far the next one is from the last.</param>
    /// <exception cref="RecoveryException">The last one is not the last, or there is none left.</exception>
    public static ulong Next(Founding copy, ulong last, ulong steps)
    {
        if (last != 0 && last < copy.Number)
        {
            throw new RecoveryException(
                $"recovery number {last} can't be the last: the data already has {copy}. Give '--after' the highest number that 'restore' or 'recover' has printed for this cluster");
        }

        ulong before = Math.Max(last, copy.Number);
        return before <= Founding.GreatestNumber - steps
            ? before + steps
            : throw new RecoveryException($"no recovery number is left after {before}: the last is {Founding.GreatestNumber}. If that number is right, create a new cluster under another name");
    }
}
