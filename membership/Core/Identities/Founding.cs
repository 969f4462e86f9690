using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// Which founding of the cluster a state comes from. The first has the value 0. Whoever goes on from a copy of the state, because the majority is lost for good or everything is, founds
/// the cluster anew: what was decided after the copy is forgotten, so nothing of it may ever be numbered again, and no node of an earlier founding may be listened to.
/// </summary>
/// <param name="Value">The number of the founding, times 2^40, plus what tells it from another one of the same number.</param>
public readonly record struct Founding(ulong Value)
{
    /// <summary>
    /// Each founding has so many bits of log index for itself. Incarnations, epochs, members, operations and positions of events are log indexes, so none of them is ever used twice (S5). They
    /// last for 34 years at a thousand commits a second.
    /// </summary>
    public const int IndexBits = 40;

    /// <summary>
    /// So many generations of each group are left out for each founding: fewer may have been begun since the copy, or tokens could repeat (S6). A token has 22 bits for them.
    /// </summary>
    public const ulong GenerationsLeftOut = 1 << 14;

    /// <summary>The greatest generation for which there are tokens.</summary>
    public const ulong GreatestGeneration = (1 << 22) - 1;

    /// <summary>The greatest number of a founding: those after it would leave too few generations.</summary>
    public const ulong GreatestNumber = (GreatestGeneration / GenerationsLeftOut) - 1;

    // Part of the mark, because that is all that nodes of different foundings tell each other, and every release passes it on.
    private const ulong InvitationMask = 0xFFFFUL << 24;
    private const ulong Invitation = 0x524AUL << 24;

    private static readonly MessageParser<SavedFounding> s_parser = SavedFounding.Parser.WithDiscardUnknownFields(true);

    /// <summary>The cluster as it was first founded.</summary>
    public static readonly Founding First;

    /// <summary>Puts one together.</summary>
    /// <param name="number">How many came before; one that was restored from an old copy leaves some out.</param>
    /// <param name="mark">Tells it from another of the same number; only its lower 40 bits count.</param>
    public static Founding Of(ulong number, ulong mark) => new((number << IndexBits) | (mark & ((1UL << IndexBits) - 1)));

    /// <summary>That of a saved state.</summary>
    /// <exception cref="InvalidProtocolBufferException">The bytes are no state.</exception>
    public static Founding In(ReadOnlyMemory<byte> state) => new(s_parser.ParseFrom(state.Span).Founding);

    /// <summary>Its part of a saved state.</summary>
    internal byte[] ToSaved() => new SavedFounding { Founding = Value }.ToByteArray();

    /// <summary>Its number: later ones have greater ones.</summary>
    public ulong Number => Value >> IndexBits;

    /// <summary>Whether an operator has confirmed that all nodes had stopped, so they may rejoin without their logs.</summary>
    public bool InvitesFormerNodes => (Value & InvitationMask) == Invitation;

    /// <summary>The same number, with a mark that sets or clears <see cref="InvitesFormerNodes"/>.</summary>
    public Founding WithInvitation(bool invites) =>
        invites == InvitesFormerNodes ? this : new((Value & ~InvitationMask) | (invites ? Invitation : 0));

    /// <summary>The index before its first entry: all that was numbered before is smaller.</summary>
    public LogIndex Start => new(Number << IndexBits);

    /// <summary>The greatest generation that a group may have reached in an earlier founding of which this one knows nothing.</summary>
    public Generation Forgotten => new(Number * GenerationsLeftOut);

    /// <summary>
    /// A number that stands for whatever life and whatever members a node may have had that nobody remembers: less than all that this founding numbers, greater than all that the state knows from
    /// before.
    /// </summary>
    public ulong StandInFor(NodeId node) => Start.Value - node.Value;

    /// <inheritdoc/>
    public override string ToString() => $"recovery number {Number}";
}
