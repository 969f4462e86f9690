namespace Cluster.DotNext;

/// <summary>What a voter contributes to one of DotNext's rounds.</summary>
internal enum RoundAnswer
{
    /// <summary>It has not answered for a whole election timeout. Without a majority of others, DotNext steps down.</summary>
    Silent,

    /// <summary>It needs earlier entries than the round offered.</summary>
    Behind,

    /// <summary>It answers, but its disk is not known to hold the round's checkpoint.</summary>
    Alive,

    /// <summary>Its disk holds the round's checkpoint.</summary>
    Durable,
}
