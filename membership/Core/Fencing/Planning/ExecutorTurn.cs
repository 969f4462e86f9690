namespace Cluster.Membership;

/// <summary>Whose turn it is to carry out an attempt. Shared by the leader that gives orders and by the plan that foretells them.</summary>
internal static class ExecutorTurn
{
    private const int Best = 3;
    private const int MaxInOneRotation = 2 * Best;

    /// <param name="fruitless">How many attempts before it did not bring the operation further.</param>
    /// <param name="levels">How many levels there are.</param>
    /// <param name="candidates">How many members could be asked, the best first; more than 0.</param>
    /// <param name="firstIsSound">Whether the first of them has found the level's paths sound.</param>
    /// <returns>The candidate's place.</returns>
    public static int Of(int fruitless, int levels, int candidates, bool firstIsSound)
    {
        int round = fruitless / levels;

        // Shifted by one each round: as many candidates as levels would otherwise pair the same ones for ever, and the path that works may be another pair.
        int turn = firstIsSound ? round : (fruitless % levels) + round;
        if (candidates <= MaxInOneRotation || turn < Best)
        {
            return turn % candidates;
        }

        // Perhaps only the best reach the device. They get every other turn, and do not wait for hundreds of others.
        (int pair, int half) = Math.DivRem(turn - Best, 2);
        return half == 0 ? Best + (pair % (candidates - Best)) : pair % Best;
    }
}
