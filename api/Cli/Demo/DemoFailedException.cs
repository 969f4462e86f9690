using System.ComponentModel;

namespace Cluster.Api.Cli.Demo;

/// <summary>The demo can't go on; the message says why.</summary>
internal sealed class DemoFailedException(string message) : Exception(message)
{
    /// <summary>Whether it is a failure of the cluster or the machine, whose message is all that the user needs.</summary>
    public static bool Covers(Exception error) => error is DemoFailedException or IOException or UnauthorizedAccessException
        or InvalidOperationException or Win32Exception or TimeoutException or HttpRequestException or OperationCanceledException;
}
