namespace Cluster.Membership;

/// <summary>What a daemon knows of a member that reports.</summary>
/// <param name="IsHung">Its reports have stopped; the lists are empty then.</param>
/// <param name="Unreachable">Members that do not answer on its links to them.</param>
/// <param name="Awaited">Members whose part of a recovery it waits for.</param>
internal sealed record MemberHealth(bool IsHung, IReadOnlyList<ulong> Unreachable, IReadOnlyList<ulong> Awaited)
{
    public static MemberHealth Well { get; } = new(false, [], []);

    public static MemberHealth Hung { get; } = new(true, [], []);

    public static bool AreSame(MemberHealth? one, MemberHealth? other) => one is null || other is null
        ? ReferenceEquals(one, other)
        : one.IsHung == other.IsHung && one.Unreachable.SequenceEqual(other.Unreachable)
            && one.Awaited.SequenceEqual(other.Awaited);
}
