using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>Passes a member's testimonies to the next member of its lock space on this node. No call fails.</summary>
internal interface ITestimonyStore
{
    /// <summary>Gives a new core what is stored.</summary>
    void LoadInto(LockSpaceCore core);

    /// <summary>Begins to replace what is stored. Called under the gate, so it does not wait.</summary>
    void Save(Testimony[] testimonies);

    /// <summary>Waits a limited time for the last <see cref="Save"/> to be carried out.</summary>
    Task FlushAsync();
}
