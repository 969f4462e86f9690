// Each test starts whole clusters; one at a time in a process. The runner starts a process for each class.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
[assembly: Tier(Tier.Default)]
