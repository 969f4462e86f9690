namespace Cluster.Tests.Support;

/// <summary>The product did what it promises never to do. <c>./cluster test</c> knows it by the beginning of its message.</summary>
public sealed class BrokenPromiseException(string what) : Exception($"a promise is broken: {what}");
