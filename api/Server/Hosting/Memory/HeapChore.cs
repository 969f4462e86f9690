namespace Cluster.Api.Server.Hosting.Memory;

/// <summary>What is asked of the garbage collector in a quiet moment.</summary>
internal enum HeapChore
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Collect the youngest generation, before its garbage touches more memory.</summary>
    CollectYoung,

    /// <summary>Collect all in the background, which shows how much is alive.</summary>
    CollectAll,

    /// <summary>Compact all and give the rest back to the machine. Everything stands still meanwhile.</summary>
    Shrink,
}
