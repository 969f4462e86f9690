namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>How often each thing may happen in one run of the search, at any member and at any moment.</summary>
internal readonly record struct SearchBounds
{
    /// <summary>Moves that a master begins, to either other member.</summary>
    public byte Moves { get; init; }

    /// <summary>
    /// Moves that are given up while messages are still under way. One that a member declines is given up besides.
    /// </summary>
    public byte GiveUps { get; init; }

    /// <summary>New requests, for PR or for EX.</summary>
    public byte Requests { get; init; }

    /// <summary>Conversions from PR to EX.</summary>
    public byte Conversions { get; init; }

    /// <summary>Requests and conversions that their users cancel, as they do when a wait times out.</summary>
    public byte Cancels { get; init; }

    public byte Releases { get; init; }

    /// <summary>So much time passes at a member that its unused resource or route expires, and its move is given up.</summary>
    public byte Timeouts { get; init; }

    /// <summary>A member ends with its users, and a new one takes its place. At most 1.</summary>
    public byte Restarts { get; init; }

    public override string ToString()
    {
        (int Count, string Name)[] all =
        [
            (Moves, "moves"), (GiveUps, "given up"), (Requests, "requests"), (Conversions, "conversions"), (Cancels, "cancels"),
            (Releases, "releases"), (Timeouts, "timeouts"), (Restarts, "restarts"),
        ];
        return string.Join(", ", all.Where(each => each.Count > 0).Select(each => $"{each.Name} {each.Count}"));
    }
}
