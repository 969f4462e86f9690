namespace Cluster.Tests.DevCluster.Guests;

/// <summary>What a <see cref="GuestCluster"/> is made of.</summary>
public sealed record GuestClusterOptions
{
    /// <summary>A timing that holds for the NativeAOT programs while busy guests share few CPUs.</summary>
    public const string RelaxedTiming = "{ profile: wan, startupGrace: 5m }";

    /// <summary>Under emulation, a development build stands still for many seconds while it compiles.</summary>
    private const string DevelopmentTiming = "{ profile: wan, heartbeatInterval: 1s, stallThreshold: 10s, "
        + "electionTimeoutMin: 15s, electionTimeoutMax: 20s, lease: 40s, startupGrace: 10m }";

    /// <summary>Holds everything; <c>/host</c> in the guests. Its path must leave room for Unix sockets.</summary>
    public required string Folder { get; init; }

    /// <summary>One guest for each entry, which is among <see cref="GuestImage.Kernels"/>.</summary>
    public IReadOnlyList<string> Kernels { get; init; } = ["6.1", "6.1", "6.1"];

    /// <summary>The number of disks that all guests share: <c>/dev/shared0</c> (<c>/dev/vdc</c>) and so on.</summary>
    public int SharedDisks { get; init; } = 1;

    /// <summary>The size of each shared disk. Its file is sparse.</summary>
    public int SharedDiskMiB { get; init; } = 1024;

    /// <summary>Each guest's own disk: the folder whose files it starts with, and its size.</summary>
    public (string? Files, int MiB) OwnDisk { get; init; } = (null, 256);

    /// <summary>An endpoint in 10.0.2.0/24 at which guests reach a loopback port of the host, whatever is cut.</summary>
    public (string InGuests, int Port)? HostService { get; init; }

    /// <summary>Each guest has a system UUID, which its BMC reports.</summary>
    public bool WithIdentities { get; init; }

    /// <summary>Each guest's memory.</summary>
    public int MemoryMiB { get; init; } = 768;

    /// <summary>The value of <c>timing</c> in the daemons' configuration.</summary>
    public string Timing { get; init; } = ProgramPaths.AreNative ? RelaxedTiming : DevelopmentTiming;

    /// <inheritdoc cref="LocalClusterOptions.Tolerance"/>
    public TimeSpan? Tolerance { get; init; }

    /// <inheritdoc cref="LocalClusterOptions.OnDown"/>
    public string OnDown { get; init; } = "reboot";

    /// <inheritdoc cref="LocalClusterOptions.BmcTrouble"/>
    public BmcTrouble BmcTrouble { get; init; }

    /// <inheritdoc cref="LocalClusterOptions.Engine"/>
    public string Engine { get; init; } = Engines.BuiltIn;

    /// <inheritdoc cref="LocalClusterOptions.AttemptDeadline"/>
    public string AttemptDeadline { get; init; } = "20s";

    /// <inheritdoc cref="LocalClusterOptions.AnonymousRole"/>
    public string AnonymousRole { get; init; } = "admin";

    /// <inheritdoc cref="LocalClusterOptions.MoreConfiguration"/>
    public string MoreConfiguration { get; init; } = "";

    /// <summary>Each boot starts clusterd and cluster-dlmd. Without it, <c>svc start</c> can.</summary>
    public bool WithDaemons { get; init; } = true;

    /// <inheritdoc cref="LocalClusterOptions.WithLockd"/>
    public bool WithLockd { get; init; }

    /// <inheritdoc cref="LocalClusterOptions.WithWorkload"/>
    public bool WithWorkload { get; init; }

    /// <summary>Bash commands that each boot runs to their end before it starts the services.</summary>
    public string BootScript { get; init; } = "";

    /// <summary>Folders that guests see read-only at the same path. They are cached, and so must not change.</summary>
    public IReadOnlyList<string> Shares { get; init; } = [];
}
