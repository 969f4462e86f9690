namespace Cluster.Locks.Hosting;

/// <summary>A word that outlives a killed lockd, and shows the daemon that one holder holds nothing. It starts clear.</summary>
internal interface IIdleMark
{
    void Set(bool isIdle);

    /// <summary>Clears it for good.</summary>
    void Remove();
}
