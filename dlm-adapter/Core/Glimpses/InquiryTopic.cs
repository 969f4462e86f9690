namespace Cluster.Locks.Mastering;

/// <summary>What the holder of a lock can ask its master without changing any lock.</summary>
public enum InquiryTopic : byte
{
    /// <summary>A glimpse: the resource's value block, and the present values of its writers.</summary>
    Writers,

    /// <summary>Whether the lock keeps a request or conversion waiting.</summary>
    Blocking,

    /// <summary>Tokens for the users of an exclusive lock that is cached.</summary>
    Tokens,
}
