namespace Cluster.Fencing.Watchdog;

/// <summary>The watchdog cannot guard this machine as it is configured. The message says what was asked, what is wrong and what to do.</summary>
public sealed class WatchdogException : Exception
{
    /// <summary>With a message for the operator.</summary>
    public WatchdogException(string message)
        : base(message)
    {
    }

    /// <summary>With a message for the operator, and the cause.</summary>
    public WatchdogException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
