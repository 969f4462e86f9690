namespace Cluster.Api.Archive.Writing;

/// <summary>What day it is. Old months are deleted by it, so a single clock that runs ahead must not decide it.</summary>
/// <param name="Database">By the database's clock.</param>
/// <param name="Node">By that of the node that writes.</param>
internal readonly record struct TwoClocks(DateOnly Database, DateOnly Node)
{
    /// <summary>The month that has begun by both.</summary>
    public DateOnly Month => Months.Of(Database < Node ? Database : Node);

    /// <summary>Whether they differ by no more than the moment of midnight explains.</summary>
    public bool Agree => Math.Abs(Database.DayNumber - Node.DayNumber) <= 1;
}
