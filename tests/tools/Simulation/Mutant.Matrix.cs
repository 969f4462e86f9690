using Cluster.Membership;
using Cluster.Simulation.Matrix;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation;

/// <content>Mutants that a cell of the matrix shows. They cover each rule of its oracle.</content>
internal sealed partial record Mutant
{
    /// <summary>The cell that shows it; null for a mutant that random worlds show.</summary>
    public Cell? Cell { get; init; }

    public ShellMistake Shell { get; init; }

    public bool IsOfForecast => Shell == ShellMistake.ForecastWithoutTwoNodeMode;

    private static IEnumerable<Mutant> OfMatrix() =>
    [
        InCell("failed-restart-awaited", "waits for ever for a restart", Breach.LocksBlocked, Work.Restart, FaultKind.Hang)
            with { Restart = RestartMutations.WaitWithoutLimit },
        InCell("dead-holder-kept", "never reports a holder's exit", Breach.LocksNotFreed, Work.None, FaultKind.LockdDeath)
            with { Shell = ShellMistake.KeepDeadHolders },
        InCell("service-not-taken-over", "starts no service of a failed node", Breach.ServiceDown, Work.None, FaultKind.Hang)
            with { Shell = ShellMistake.SuperviseOnlyWhenWhole },
        InCell("reboot-without-leave", "exits at a reboot without leaving", Breach.WrongPowerOff, Work.Reboot, FaultKind.None)
            with { Shell = ShellMistake.ExitWithoutLeaving },
        InCell("shutdown-not-awaited", "reports a shutdown when it begins", Breach.FalseAnswer, Work.Shutdown, FaultKind.None)
            with { Shell = ShellMistake.AnswerEarly },
        InCell("always-healthy", "says healthy beside a stuck lock", Breach.FalselyHealthy, Work.Maintenance, FaultKind.Hang)
            with { Shell = ShellMistake.SayHealthy },
        InCell("remedy-withheld", "names no way out of a wait", Breach.NoWayOut, Work.Maintenance, FaultKind.Hang)
            with { Shell = ShellMistake.GiveNoRemedy },
        new("abandoned-stop-awaited", "L7", "waits for ever for a stop that no supervisor finishes")
        {
            Cell = new(Shape.TwoAndArbiter, Work.Move, FaultKind.SupervisorDeath, Target.Worked, Phase.Start, IsPermanent: true),
            Symptom = Cell.Word(Breach.ServiceDown),
            Restart = RestartMutations.KeepAbandonedService,
        },
        new("forecast-ignores-pair", "L10", "forecasts for two nodes as if a third could record the fence")
        {
            Cell = new(Shape.Two, Work.None, FaultKind.PowerLoss, Target.Worked, Phase.Start, IsPermanent: true),
            Shell = ShellMistake.ForecastWithoutTwoNodeMode,
        },
        new("left-behind-early", "two-node", "continues without a peer in maintenance that may still take over")
        {
            Cell = new(Shape.Two, Work.SilentMaintenance, FaultKind.None, Target.Worked, Phase.Start, IsPermanent: false),
            Restart = RestartMutations.LeaveBehindEarly,
        },
    ];

    private static Mutant InCell(string name, string mistake, Breach breach, Work work, FaultKind fault)
    {
        Phase phase = work == Work.Restart ? Phase.Middle : work == Work.Maintenance ? Phase.End : Phase.Start;
        Cell cell = new(Shape.Three, work, fault, Target.Worked, phase, IsPermanent: fault != FaultKind.None);
        return new Mutant(name, "L7", mistake) { Cell = cell, Symptom = Cell.Word(breach) };
    }
}
