namespace Cluster.Locks.UserSpace.Server;

/// <summary>The files of which a lock space has one each. <see cref="SocketFiles"/> names them.</summary>
internal enum SpaceFile
{
    /// <summary>The record of grants.</summary>
    Grants,

    /// <summary>The member's orphans and guards.</summary>
    Member,

    /// <summary>Empty. The lock space has a member that does not understand replay.</summary>
    Barred,

    /// <summary>Empty. The lock space was joined on first use, and has not been left.</summary>
    Joined,

    /// <summary>What the member knows of the locks of unfenced members.</summary>
    Testimony,

    /// <summary>The member's lock summary, which the daemon reads.</summary>
    Summary,
}
