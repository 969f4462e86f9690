using System.Text.Json;

namespace Cluster.Tests.Support.Matrix;

/// <summary>One planned work and one fault. Its name reads <c>three/drained-reboot/hang/bystander/middle/permanent</c>.</summary>
public sealed record Cell(Shape Shape, Work Work, FaultKind Fault, Target Target, Phase Phase, bool IsPermanent)
{
    /// <summary>Every combination that means something, in a fixed order.</summary>
    public static IReadOnlyList<Cell> All { get; } =
    [
        .. from shape in Enum.GetValues<Shape>()
           from work in Enum.GetValues<Work>()
           from fault in Enum.GetValues<FaultKind>()
           from target in Enum.GetValues<Target>()
           from phase in Enum.GetValues<Phase>()
           from isPermanent in (bool[])[false, true]
           let cell = new Cell(shape, work, fault, target, phase, isPermanent)
           where cell.HasWork && cell.HasTarget && cell.HasPhase && cell.HasFault && cell.HasVictim
           select cell,
    ];

    /// <summary>The number of machines before the work, with the arbiter.</summary>
    public int Machines => Shape switch { Shape.Two => 2, Shape.Five => 5, _ => 3 };

    /// <summary>Whether the node being worked on is the leader.</summary>
    public bool WorksOnLeader => Target is Target.WorkedLeader or Target.BystanderOfLeader;

    /// <summary>Whether the fault strikes the node being worked on.</summary>
    public bool StrikesWorked => Target is Target.Worked or Target.WorkedLeader;

    private bool HasWork => Work switch
    {
        Work.Votes => Shape is Shape.Three or Shape.Five,
        Work.RemoveNode => Shape != Shape.TwoAndArbiter,
        _ => true,
    };

    // Where the whole cluster is worked on, the "worked" node is the one that runs the service.
    private bool HasTarget => Target switch
    {
        Target.Bystander => Shape != Shape.Two && (Shape != Shape.TwoAndArbiter || !NeedsWorkload),
        _ when WorksOnLeader => Work is not (Work.Settings or Work.Devices or Work.ColdStart or Work.AddNode),
        _ => true,
    };

    private bool NeedsWorkload => Fault is FaultKind.BlockedLockPort or >= FaultKind.LockdDeath;

    private bool HasPhase => Work switch
    {
        Work.None => Phase == Phase.Start,
        Work.Drain or Work.Maintenance or Work.LockdStop or Work.Settings or Work.Devices or Work.Move => Phase != Phase.Middle,
        _ => true,
    };

    private bool HasFault => Fault switch
    {
        FaultKind.None => StrikesWorked && Phase == Phase.Start && !IsPermanent,
        FaultKind.Pause or FaultKind.SlowLockLink => !IsPermanent,
        FaultKind.Blackout => IsPermanent || StrikesWorked,

        // These two show only when the work needs what they have broken, so the earliest covers the later ones.
        FaultKind.DeadBmc or FaultKind.ClientPause => Phase == Phase.Before || Work == Work.None,
        _ => true,
    };

    // What the work has stopped by then can't hang or be killed. It can still fail to come back.
    private bool HasVictim => (Work, Phase) switch
    {
        (Work.ColdStart, Phase.Before or Phase.Start) => OutlastsBoot,
        (Work.Shutdown, Phase.End) => !NeedsWorkload,
        _ when !StrikesWorked => true,
        (Work.Reboot or Work.DrainedReboot or Work.Drill, Phase.Middle) => OutlastsBoot,
        (Work.RemoveNode or Work.ReplaceNode, >= Phase.Middle) or (Work.SilentMaintenance, >= Phase.Middle) =>
            Fault is FaultKind.PowerLoss or FaultKind.Blackout,
        (Work.Drain or Work.DrainedMaintenance, >= Phase.Middle) => !NeedsWorkload,
        (Work.LockdStop, Phase.End) =>
            Fault is not (FaultKind.LockdDeath or FaultKind.LockdHang or FaultKind.BlockedLockPort or FaultKind.SlowLockLink),
        _ => true,
    };

    private bool OutlastsBoot => Fault is FaultKind.None or FaultKind.Blackout or (>= FaultKind.Cut and <= FaultKind.HungDisk)
            or FaultKind.SlowLockLink
        || (IsPermanent
            && Fault is FaultKind.PowerLoss or FaultKind.DaemonDeath or FaultKind.LockdDeath or FaultKind.SupervisorDeath);

    /// <summary>A value as names and reports spell it.</summary>
    public static string Word(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");

    /// <summary>
    /// The cells whose names fit a pattern such as <c>two,three/*/cut</c>. Each part lists its values or is a star, and missing
    /// parts are stars. A whole name selects that cell.
    /// </summary>
    public static IReadOnlyList<Cell> Matching(string pattern)
    {
        string[][] parts = [.. pattern.Split('/').Select(part => part.Split(','))];
        return [.. All.Where(cell => Fits(cell.ToString().Split('/')))];

        bool Fits(string[] words) =>
            parts.Length <= words.Length && parts.Zip(words).All(pair => pair.First is ["*"] || pair.First.Contains(pair.Second));
    }

    /// <summary>A sample that the seed decides. A larger one begins with the smaller one.</summary>
    public static IReadOnlyList<Cell> Sample(IEnumerable<Cell> cells, int count, ulong seed) =>
        [.. cells.OrderBy(cell => cell.Hash(seed)).Take(count)];

    /// <summary>A number that depends only on the name and the seed.</summary>
    public ulong Hash(ulong seed) => ToString().Aggregate(seed * 0xD1342543DE82EF95UL, (hash, letter) =>
        (hash ^ (hash >> 29) ^ letter) * 0x9E3779B97F4A7C15UL);

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Word(Shape)}/{Word(Work)}/{Word(Fault)}/{Word(Target)}/{Word(Phase)}/{(IsPermanent ? "permanent" : "passing")}";
}
