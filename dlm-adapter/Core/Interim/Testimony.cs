using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// What one member, the witness, knows about the locks that other members may hold from one generation. The witness has stopped
/// serving those members, so the testimony stays true whatever happens later.
/// </summary>
/// <param name="Witness">The member that gave it.</param>
/// <param name="Generation">A generation that the witness had recovered; zero in a declaration.</param>
/// <param name="Serial">Grows with each testimony of the witness; a later one replaces an earlier one.</param>
internal sealed record Testimony(MemberId Witness, Generation Generation, ulong Serial)
{
    /// <summary>All members of the generation.</summary>
    public required (MemberId Id, int Weight, string Key)[] Members { get; init; }

    /// <summary>The members whose locks it lists.</summary>
    public required MemberId[] Subjects { get; init; }

    /// <summary>The members that the witness went on serving. Any of them may since have become a master in its share.</summary>
    public required MemberId[] Served { get; init; }

    /// <summary>Trees that the witness masters, and that get no other master in this generation.</summary>
    public required IReadOnlyList<ResourceName> Mastered { get; init; }

    /// <summary>Trees for which another member must testify: it is their master, or takes part in their move.</summary>
    public required IReadOnlyList<(ResourceName Root, MemberId Member)> Referrals { get; init; }

    /// <summary>What the subjects hold in the witness's table, parents before sub-locks. A lock may repeat.</summary>
    public required IReadOnlyList<LockRecord> Locks { get; init; }

    /// <summary>It lists all that the witness's own users hold; see <see cref="Declarations"/>.</summary>
    public bool IsDeclaration => Generation == Generation.Zero && Covers(Witness);

    /// <summary>Whether it is of the member's last generation. Numbers recur in another cluster, but keys don't.</summary>
    public bool Concerns(UnfencedMember gone) => (IsDeclaration || gone.LastGeneration == Generation)
        && Array.Exists(Members, each => each.Id == gone.Member.Id && each.Key == gone.Member.KeyFingerprint);

    /// <summary>Whether it lists all that the witness has granted to the member.</summary>
    public bool Covers(MemberId member) => Subjects.Contains(member);
}
