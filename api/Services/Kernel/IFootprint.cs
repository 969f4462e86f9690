namespace Cluster.Api.Supervision;

/// <summary>What a running resource leaves in the kernel. Its calls may block, as on a stalled disk.</summary>
internal interface IFootprint
{
    /// <summary>It is equal for two resources of which each would be taken for a leftover of the other.</summary>
    string Identity { get; }

    /// <summary>What is left of the resource; null if nothing is.</summary>
    /// <param name="signal">0 to change nothing. Otherwise it removes what it may, and sends processes this signal once.</param>
    Leftover? Find(int signal);
}

/// <summary>What the kernel still has of a resource.</summary>
/// <param name="Text">For an operator. It has no command line, which could hold a secret.</param>
/// <param name="IsEnding">Whether it is expected to go away without an operator.</param>
internal sealed record Leftover(string Text, bool IsEnding = false);
