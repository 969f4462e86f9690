namespace Cluster.Client;

/// <summary>What the daemon does about a holder that does not let go in time.</summary>
public enum LateHolder
{
    /// <summary>Nothing: what it holds stays blocked until it lets go or ends, or an operator steps in.</summary>
    Wait = 0,

    /// <summary>Sends it SIGKILL.</summary>
    Kill = 1,

    /// <summary>Has its node fenced.</summary>
    Fence = 2,
}
