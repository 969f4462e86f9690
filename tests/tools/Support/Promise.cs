namespace Cluster.Tests.Support;

/// <summary>
/// What tests with real processes hold the product to, however busy the machine is.
/// </summary>
public static class Promise
{
    /// <summary>Fails with what was found.</summary>
    /// <exception cref="BrokenPromiseException">Something was.</exception>
    public static void Kept(IEnumerable<string> violations)
    {
        string[] found = [.. violations];
        Kept(found.Length == 0, string.Join("; ", found));
    }

    /// <summary>Fails with a description unless the promise was kept.</summary>
    /// <exception cref="BrokenPromiseException">It was not.</exception>
    public static void Kept(bool isKept, string otherwise)
    {
        if (!isKept)
        {
            throw new BrokenPromiseException(otherwise);
        }
    }
}
