namespace Cluster.Membership;

/// <summary>What a <see cref="HolderTable{THolder}"/> must know of a process for which a member holds something.</summary>
public interface IHolder
{
    /// <summary>The member.</summary>
    MemberId Member { get; }

    /// <summary>Its name among the member's holders.</summary>
    HolderKey Key { get; }

    /// <summary>The member's user, who may release it.</summary>
    uint User { get; }

    /// <summary>How long it still counts after its end.</summary>
    TimeSpan Linger { get; }

    /// <summary>The process that answers for its descendants after its end; null: none.</summary>
    ProcessKey? HeirKey { get; }

    /// <summary>Whether a policy acts on it if it does not let go in time.</summary>
    bool HasTimeout { get; }
}
