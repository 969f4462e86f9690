namespace Cluster.Recovery;

/// <summary>A backup or a data folder can't be used for what was asked; the message says why and what to do.</summary>
public sealed class RecoveryException : Exception
{
    /// <summary>Makes one.</summary>
    public RecoveryException(string message)
        : base(message)
    {
    }

    /// <summary>Makes one with its cause.</summary>
    public RecoveryException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
