namespace Cluster.Simulation.Worlds;

/// <summary>Which seeds test S9, and what their machines report of themselves.</summary>
internal static class MishapPlan
{
    /// <summary>Chosen by the seed's number, so that all other worlds keep their random draws.</summary>
    public static Mishap Draw(ulong seed, SeedClass kind, bool isEligible)
    {
        if (!isEligible || seed % 12 != 10 || kind is not (SeedClass.Swarm or SeedClass.TwoNodes))
        {
            return Mishap.None;
        }

        Mishap mishap = new RandomStream(seed * 0xC2B2AE3D27D4EB4FUL).Pick(Enum.GetValues<Mishap>()[1..]);

        // Of two machines the other one is the executor, and a cut does not let either go on alone.
        return kind == SeedClass.TwoNodes && mishap is Mishap.OtherMachine or Mishap.FabricChange ? Mishap.PowerLoss : mishap;
    }

    /// <summary>A machine's UUID and serial number.</summary>
    public static IReadOnlyList<string> IdentitiesOf(SeedPlan plan, uint machine) => plan.Mishap switch
    {
        _ when plan.Class == SeedClass.Many => [],
        Mishap.OtherMachine => plan.Seed % 24 == 10 ? [] : [Uuid(0), Serial(0)],
        Mishap.SharedSerial or Mishap.OtherCopy => [Uuid(machine), Serial(0)],
        _ => [Uuid(machine), Serial(machine)],
    };

    private static string Uuid(uint machine) => $"7c1e52a9-4b0d-4f63-9a27-5d38e6b1{machine:x4}";

    private static string Serial(uint machine) => $"CZ48K7{machine:d4}";
}
