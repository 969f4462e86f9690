namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// What the next process can't read from the kernel: which member and incarnation each node id in configfs stands for. It is
/// saved after the kernel is written and before the cluster is asked anything, so no recovery has ever run with an entry
/// that it lacks. The next release reads it: only add to it.
/// </summary>
/// <param name="Address">This node's own comms entry.</param>
/// <param name="Comms">For each other comms entry, the member for which it was made.</param>
/// <param name="Spaces">All lock spaces in whose groups this node may have a member.</param>
internal sealed record ControllerRecord(string Address, IReadOnlyList<Peer> Comms, IReadOnlyList<SpaceRecord> Spaces)
{
    public static ControllerRecord Empty { get; } = new("", [], []);

    public SpaceRecord? Find(string name) => Spaces.FirstOrDefault(space => space.Name == name);

    public ControllerRecord With(SpaceRecord changed) =>
        this with { Spaces = [.. Spaces.Select(space => space.Name == changed.Name ? changed : space)] };
}

/// <inheritdoc cref="Space"/>
internal sealed record SpaceRecord(
    string Name,
    KernelUse Use,
    IReadOnlyList<Peer> Nodes,
    uint LeaveValue,
    bool IsAnsweredAhead,
    IReadOnlyList<Peer>? Withdrawn = null);
