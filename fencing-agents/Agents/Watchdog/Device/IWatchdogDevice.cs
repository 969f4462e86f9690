namespace Cluster.Fencing.Watchdog;

/// <summary>
/// A timer apart from the program that resets the machine when it has not been petted for <see cref="Timeout"/>. It runs from the moment it is opened, also when the program that
/// opened it ends without <see cref="Disarm"/>. Used by one thread at a time.
/// </summary>
public interface IWatchdogDevice : IDisposable
{
    /// <summary>What it says it is, for people.</summary>
    string Identity { get; }

    /// <summary>After which time without being petted it resets the machine, as the driver granted it.</summary>
    TimeSpan Timeout { get; }

    /// <summary>Whether <see cref="Disarm"/> can stop it; a driver with <c>nowayout</c> goes on until the machine is reset.</summary>
    bool CanDisarm { get; }

    /// <summary>Whether the last start of the machine was its doing, where the driver knows.</summary>
    bool? ResetTheMachineLast { get; }

    /// <summary>Begins the time anew.</summary>
    /// <exception cref="IOException">The driver refused; the time goes on.</exception>
    void Pet();

    /// <summary>Asks for another timeout, which pets at most once. <see cref="Timeout"/> then shows what was granted.</summary>
    /// <exception cref="IOException">The driver refused; <see cref="Timeout"/> is the longest that it may have now.</exception>
    void SetTimeout(TimeSpan timeout) => throw new IOException("its timeout can't be changed");

    /// <summary>Stops the timer for good. Not to be called while anybody may count on it.</summary>
    /// <exception cref="IOException">The driver refused; the time goes on.</exception>
    void Disarm();

    /// <summary>Ends the use of the device, but leaves it open for the program that this process executes next.</summary>
    void HandOver() => Dispose();
}
