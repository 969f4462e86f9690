namespace Cluster.Locks.Clients.Tests;

/// <summary>A client that is no .NET library, used as its page of the manual describes.</summary>
internal interface IOtherClient : IAsyncDisposable
{
    /// <summary>Null if the client reports another holder.</summary>
    /// <exception cref="FailedException">It reports anything else.</exception>
    Task<Situation.Handle?> TryAsync(string name, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>The message is the client's own word for the failure.</summary>
    internal sealed class FailedException(string word) : Exception(word);
}
