namespace Cluster.Api.Contract;

/// <summary>Events in order.</summary>
/// <param name="Events">At most the requested number.</param>
/// <param name="Next">The value to pass as <c>after</c> next time. Always present, even if there were no events.</param>
public sealed record EventPage(IReadOnlyList<CloudEvent> Events, string Next);
