// Each test starts whole clusters; one at a time in a process. The runner starts a process for each class.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
[assembly: Tier(Tier.Default)]
