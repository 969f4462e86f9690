using System.Runtime.CompilerServices;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>One state of the whole lock space in the search. Arrays have a place for each member, from 0.</summary>
internal struct SpaceState
{
    public const int Places = RealMember.Successor;

    /// <summary>Each member's state in the <see cref="MemberGraph"/>; 0 while it does not run.</summary>
    public PerMember Members;

    /// <summary>What is under way from each member to each other, as a number of <see cref="MessageQueues"/>.</summary>
    public PerLink Links;

    /// <summary>What may still happen.</summary>
    public SearchBounds Left;

    /// <summary>The member that has ended; 0 before the restart.</summary>
    public int Departed;

    /// <summary>The greatest token that a user was granted, and the greatest with EX.</summary>
    public FencingToken Greatest;
    public FencingToken GreatestExclusive;

    public static int LinkOf(int from, int to) => ((from - 1) * Places) + to - 1;

    [InlineArray(Places)]
    internal struct PerMember
    {
        private int _first;
    }

    [InlineArray(Places * Places)]
    internal struct PerLink
    {
        private int _first;
    }
}
