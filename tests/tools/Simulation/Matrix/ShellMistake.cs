namespace Cluster.Simulation.Matrix;

/// <summary>Deliberate bugs in the simulated shells. <see cref="Mutant"/> describes each.</summary>
internal enum ShellMistake
{
    None,
    KeepDeadHolders,
    SuperviseOnlyWhenWhole,
    ExitWithoutLeaving,
    AnswerEarly,
    SayHealthy,
    GiveNoRemedy,
    ForecastWithoutTwoNodeMode,
}
