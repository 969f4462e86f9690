namespace Cluster.Transport;

/// <summary>The reasons of <see cref="ILinkReceiver.Refused"/> that a receiver may want to treat differently.</summary>
public static class RefusalReasons
{
    /// <summary>The other end closed or reset the connection before its first byte, as a port check does.</summary>
    public const string NothingSent = "the other end closed the connection without sending anything";
}
