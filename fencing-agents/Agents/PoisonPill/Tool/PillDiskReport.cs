namespace Cluster.Fencing.PoisonPill;

/// <summary>What stands on a poison-pill device.</summary>
/// <param name="Path">The device.</param>
/// <param name="Cluster">Whose it is.</param>
/// <param name="Set">Tells the devices that were initialised together from all others.</param>
/// <param name="Index">Which of them it is.</param>
/// <param name="Count">How many they are.</param>
/// <param name="ReadTimeout">For how long a node may read no majority of them.</param>
/// <param name="Slots">By number.</param>
public sealed record PillDiskReport(string Path, string Cluster, Guid Set, int Index, int Count, TimeSpan ReadTimeout, IReadOnlyList<PillSlotReport> Slots);

/// <summary>What stands on a poison-pill device for one node.</summary>
/// <param name="Slot">The node's number.</param>
/// <param name="OwnerDamaged">What the node says can't be read.</param>
/// <param name="Node">Its name; empty while nobody used the slot.</param>
/// <param name="Life">The life that looks for messages; 0 for none.</param>
/// <param name="Guard">Within which time its watchdog resets it.</param>
/// <param name="Read">The newest message that it has read.</param>
/// <param name="MessageDamaged">The message for it can't be read.</param>
/// <param name="Action">What the message asks for.</param>
/// <param name="For">The life that it is for.</param>
/// <param name="Sequence">Its number.</param>
/// <param name="Sender">Who left it.</param>
public sealed record PillSlotReport(
    int Slot,
    bool OwnerDamaged,
    string Node,
    ulong Life,
    TimeSpan Guard,
    ulong Read,
    bool MessageDamaged,
    PillAction Action,
    ulong For,
    ulong Sequence,
    string Sender);
