namespace Cluster.Membership;

/// <summary>A human's word that a node is stopped.</summary>
/// <param name="Who">Who says so; never empty.</param>
/// <param name="Note">How that person knows; may be empty.</param>
internal sealed record HumanWord(string Who, string Note);
