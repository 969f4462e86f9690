namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>One input to a member of the search.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Argument">The number of the message, mode, lock or member that <paramref name="Kind"/> names.</param>
internal readonly record struct MemberInput(InputKind Kind, int Argument = 0);
