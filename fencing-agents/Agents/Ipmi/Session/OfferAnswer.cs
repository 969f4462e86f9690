namespace Cluster.Fencing.Ipmi.Session;

/// <summary>A BMC's answer to an Open Session request.</summary>
/// <param name="Offer">What was asked.</param>
/// <param name="ConsoleSession">Our number for the session.</param>
/// <param name="Reply">What the BMC answered.</param>
/// <param name="Took">How long that took.</param>
internal sealed record OfferAnswer(Offer Offer, uint ConsoleSession, SetupReply Reply, TimeSpan Took);
