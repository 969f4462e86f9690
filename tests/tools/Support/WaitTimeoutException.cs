namespace Cluster.Tests.Support;

/// <summary>A test's own wait reached its deadline: the only failure after which a test may run again, if it opts in.</summary>
public sealed class WaitTimeoutException(string message) : TimeoutException(message);
