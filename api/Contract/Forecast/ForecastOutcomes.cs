namespace Cluster.Api.Contract;

/// <summary>The outcomes of a forecast. Later releases may add some.</summary>
public static class ForecastOutcomes
{
    /// <summary>All that the node holds passes on without an operator.</summary>
    public const string FailsOver = "fails-over";

    /// <summary>Nothing waits for an operator, but no other node can run a service.</summary>
    public const string Stops = "stops";

    /// <summary>Something that the node holds waits for an operator.</summary>
    public const string Waits = "waits";

    /// <summary>The other nodes have no quorum, so everything waits.</summary>
    public const string NoQuorum = "no-quorum";
}
