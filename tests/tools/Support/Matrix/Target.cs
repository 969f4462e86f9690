namespace Cluster.Tests.Support.Matrix;

/// <summary>The machine that the fault strikes. Roles are assigned before the work begins.</summary>
public enum Target
{
    /// <summary>The node being worked on, which is a follower.</summary>
    Worked,

    /// <summary>The node being worked on, which is the leader.</summary>
    WorkedLeader,

    /// <summary>The leader, while a follower is worked on.</summary>
    Leader,

    /// <summary>A follower, while another follower is worked on. If there is an arbiter, it is that.</summary>
    Bystander,

    /// <summary>A follower, while the leader is worked on.</summary>
    BystanderOfLeader,
}
