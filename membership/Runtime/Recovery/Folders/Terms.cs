using Cluster.Consensus;

namespace Cluster.Recovery;

/// <summary>Terms of a cluster that is founded anew.</summary>
internal static class Terms
{
    private const int LeftOutBits = 32;

    /// <summary>A term that nobody of before can have reached, however often they stood for election since: whatever they say is stale.</summary>
    public static Term FarAbove(Term term) => new(((term.Value >> LeftOutBits) + 1) << LeftOutBits);
}
