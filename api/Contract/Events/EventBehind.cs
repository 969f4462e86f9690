namespace Cluster.Api.Contract;

/// <summary>
/// Sent as <c>event: behind</c>, the last message of a stream whose reader was too slow. Nothing is lost: resume with
/// <paramref name="ResumeAfter"/>, which is also the message's id, so <c>Last-Event-ID</c> is set automatically.
/// </summary>
/// <param name="Reason">A human-readable explanation.</param>
/// <param name="ResumeAfter">The last event that was sent.</param>
public sealed record EventBehind(string Reason, string ResumeAfter);
