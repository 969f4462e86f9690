using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only a kernel-held group shows.</content>
internal sealed partial record Mutant
{
    public KernelMutations Kernel { get; init; }

    private static IEnumerable<Mutant> OfKernels() =>
    [
        OfKernel("exit-taken-for-evidence", "S3", "drops a kernel whose controller ends", KernelMutations.ExitIsEvidence),
        OfKernel("rejoin-taken-for-reboot", "S3", "drops a kernel whose daemon joins again", KernelMutations.RejoinIsEvidence),
        OfKernel("departure-named-once", "S3", "lets an adopted member miss a departure", KernelMutations.ForgetDepartures),
        OfKernel("controller-awaited", "L2", "never fences a kernel without controller", KernelMutations.WaitForController) with
        {
            World = SeedClass.Restarts,
        },
    ];

    private static Mutant OfKernel(string name, string promise, string mistake, KernelMutations mutation) =>
        new(name, promise, mistake) { Kernel = mutation, World = SeedClass.Swarm, Suits = static plan => plan.HasKernels };
}
