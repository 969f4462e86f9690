namespace Cluster.Tests.RedfishSimulator;

/// <summary>How an answer is bad.</summary>
public enum BadAnswer
{
    /// <summary>None comes.</summary>
    Silence,

    /// <summary>The connection ends in the middle of it.</summary>
    Cut,

    /// <summary>A byte at a time, for ever.</summary>
    Drip,

    /// <summary>A page for people.</summary>
    Html,

    /// <summary>JSON that breaks off.</summary>
    BrokenJson,

    /// <summary>JSON that is nested without end.</summary>
    DeepJson,

    /// <summary>JSON that is no object.</summary>
    JsonArray,

    /// <summary>A body without end.</summary>
    Endless,

    /// <summary>A small compressed body that is large when it is unpacked.</summary>
    Bomb,

    /// <summary>A head without end.</summary>
    HugeHead,

    /// <summary>A redirection.</summary>
    Redirect,

    /// <summary>Status 500 with no body.</summary>
    ServerError,
}
