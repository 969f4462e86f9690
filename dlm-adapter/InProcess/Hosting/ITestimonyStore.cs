using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>Passes a member's testimonies to the next member of its lock space on this node. No call fails.</summary>
internal interface ITestimonyStore
{
    /// <summary>Gives a new core what is stored.</summary>
    void LoadInto(LockSpaceCore core);

    /// <summary>Replaces what is stored; see <see cref="LockSpaceCore.TakeTestimonies"/>. Called under the gate.</summary>
    void Save(byte[] testimonies);
}
