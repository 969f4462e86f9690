namespace Cluster.Tests.Support;

/// <summary>The product did what it promises never to do.</summary>
public sealed class BrokenPromiseException(string what) : Exception($"a promise is broken: {what}");
