namespace Cluster.Api.Contract;

/// <summary>A step in releasing the pods of a machine that is proven stopped.</summary>
/// <param name="Step">
/// <c>owed</c>, <c>delayed</c>, <c>checked</c>, <c>tainted</c>, <c>pods-deleted</c>, <c>skipped</c>, <c>refused</c>,
/// <c>powered-on</c> (before the release) or <c>untainted</c>.
/// </param>
/// <param name="At">When (UTC).</param>
/// <param name="Detail">What was done, or why not; may be empty.</param>
public sealed record ReleaseStepDocument(string Step, DateTime At, string Detail);
