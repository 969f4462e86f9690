using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Worlds;

/// <summary>What a seed decides about fence devices and the governor. Drawn from a stream of its own, so that the rest of a seed stays as it is.</summary>
internal sealed class FencingPlan
{
    private const int FirstLevel = 1;
    private const int SecondLevel = 2;

    /// <summary>One plain BMC for each machine, on a network of its own.</summary>
    public FencingPlan() => (IsReplicated, Levels, ProbeEveryMs) = (true, 1, 30_000);

    /// <param name="seed">Decides everything.</param>
    /// <param name="levels">How many levels of switches each machine has.</param>
    /// <param name="mayReplicate">False where each daemon must go by its own configuration.</param>
    /// <param name="kind">What kind of world it is for.</param>
    /// <param name="mishap">Some need devices of the cluster, and one a fabric device.</param>
    public FencingPlan(ulong seed, int levels, bool mayReplicate, SeedClass kind, Mishap mishap)
    {
        RandomStream random = new((seed * 0xA24BAED4963EE407UL) ^ 0x9FB21C651E98DF25UL);
        IsReplicated = (random.Chance(0.6) && mayReplicate) || mishap is Mishap.UnusedPlug or Mishap.FabricChange;
        HasTwoSupplies = IsReplicated && random.Chance(0.5);
        LetsIn = IsReplicated && random.Chance(0.35);
        DelayBaseMs = IsReplicated && random.Chance(0.3) ? (uint)random.Below(400) : 0;
        DelayMaxMs = DelayBaseMs > 0 ? DelayBaseMs + (uint)random.Below(400) : 0;
        Levels = levels;
        AttemptsMax = random.Chance(0.3) ? 1 + random.Below(4) : 0;
        Window = TimeSpan.FromSeconds(random.Between(1, 5));
        WindowMax = 1 + random.Below(4);
        ProbeEveryMs = random.Between(300, 2_000);
        IsCrossed = random.Chance(0.4);
        TargetDelayMs = IsReplicated && random.Chance(0.2) ? (uint)random.Below(600) : null;
        HasWeights = IsReplicated && random.Chance(0.4);
        SharesLinks = random.Chance(0.3) && kind != SeedClass.Standoffs;
        CutsOff = random.Chance(0.5) && LetsIn && !HasTwoSupplies && kind == SeedClass.Swarm && mishap == Mishap.None;
        if (mishap == Mishap.FabricChange)
        {
            (HasTwoSupplies, LetsIn, CutsOff) = (false, true, true);
        }
    }

    /// <summary>The label that says how much a machine counts where two lose each other.</summary>
    public static string WeightLabel => "weight";

    /// <summary>Whether devices are configured in the cluster's state; else each daemon goes by its own configuration.</summary>
    public bool IsReplicated { get; }

    /// <summary>Whether machines have two supplies with an outlet each: off is off only when both are.</summary>
    public bool HasTwoSupplies { get; }

    /// <summary>Whether the devices of the first level must let a machine in when it joins.</summary>
    public bool LetsIn { get; }

    /// <summary>
    /// Whether one network carries links and power switches: a cut takes both, and agents try until their time is over. Where failures come one at a time it does not: such a cut is two.
    /// </summary>
    public bool SharesLinks { get; }

    /// <summary>Whether the devices of the first level only cut a machine off from what it shares: it runs on.</summary>
    public bool CutsOff { get; }

    public uint DelayBaseMs { get; }

    public uint DelayMaxMs { get; }

    /// <summary>The delay that the devices of the first level have for their machine, in place of their own; null for none.</summary>
    public uint? TargetDelayMs { get; }

    /// <summary>Whether an operator labels the machines with how much they count.</summary>
    public bool HasWeights { get; }

    public int Levels { get; }

    public int AttemptsMax { get; }

    public TimeSpan Window { get; }

    public int WindowMax { get; }

    public double ProbeEveryMs { get; }

    /// <summary>Whether a switch that reaches the wrong machine says that it is its target's, so that nobody finds out before it acts.</summary>
    public bool IsCrossed { get; }

    /// <summary>All devices for a machine, by name.</summary>
    public IEnumerable<FenceDeviceConfig> DevicesOf(string machine)
    {
        yield return Device(HasTwoSupplies ? $"{machine}-a" : $"{machine}-1", machine, FirstLevel);
        if (HasTwoSupplies)
        {
            yield return Device($"{machine}-b", machine, FirstLevel);
        }

        if (Levels >= SecondLevel)
        {
            yield return Device($"{machine}-2", machine, SecondLevel);
        }
    }

    /// <summary>The labels of a machine; empty when it bears none.</summary>
    public IEnumerable<Label> LabelsOf(uint machine) => HasWeights ? [new Label { Key = WeightLabel, Value = $"{machine * 7 % 3}" }] : [];

    private FenceDeviceConfig Device(string name, string machine, int level)
    {
        FenceDeviceConfig device = new()
        {
            Name = name,
            Agent = "simulated",
            Targets = new TargetSelector(),
            Level = level,
            DelayBaseMs = level == FirstLevel ? DelayBaseMs : 0,
            DelayMaxMs = level == FirstLevel ? DelayMaxMs : 0,
            UnfencesAtJoin = LetsIn && level == FirstLevel,
        };
        device.Targets.Names.Add(machine);
        if (level == FirstLevel && TargetDelayMs is { } delay)
        {
            device.TargetDelays.Add(new TargetDelay { Target = machine, DelayMs = delay });
        }

        return device;
    }
}
