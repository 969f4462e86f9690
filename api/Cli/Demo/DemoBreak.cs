namespace Cluster.Api.Cli.Demo;

/// <summary>What is broken beforehand.</summary>
internal enum DemoBreak
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>The daemons have a wrong password for every BMC.</summary>
    BmcPassword,

    /// <summary>Every BMC accepts the order to switch off, and stays on; there is a second device for each node.</summary>
    BmcLies,

    /// <summary>BMCs are slow, and the leader's machine dies while another one is being fenced.</summary>
    LeaderDiesMidway,

    /// <summary>Two BMC addresses are exchanged, and the nodes know their identities.</summary>
    BmcSwapped,
}
