using Cluster.Membership;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>One mutant for each rule of S9, with the mishap that shows it.</content>
internal sealed partial record Mutant
{
    /// <summary>The mishap of the worlds that it is tried on, if it names a <see cref="World"/>.</summary>
    public Mishap Mishap { get; init; }

    /// <summary>
    /// In whole clusters: any value that matches the target's identity counts, although other nodes report it too.
    /// </summary>
    public bool TrustsSharedIdentities { get; init; }

    private static IEnumerable<Mutant> OfEvidence() =>
    [
        OfS9("unseen-device-trusted", "accepts off from a device that was never seen on",
            Mishap.UnusedPlug, MembershipMutations.TrustUnseenDevices, "never reported it as on"),
        OfS9("off-while-running-ignored", "trusts a device that reported a running node as off",
            Mishap.TurnsAlwaysOff, MembershipMutations.IgnoreOffWhileRunning, "known to mislead"),
        OfS9("heard-after-off-ignored", "accepts off although the target still answers",
            Mishap.OtherMachine, MembershipMutations.IgnoreHeardAfterOff, "runs on and answers"),
        OfS9("unfinished-off-forgotten", "lets status overrule an off that did not finish",
            Mishap.UnfinishedOff, MembershipMutations.ForgetUnfinishedOff, "known to mislead"),
        OfS9("cut-without-unfencing", "accepts a cut from a device that has not unfenced the node",
            Mishap.FabricChange, MembershipMutations.TrustWithoutUnfencing, "has not unfenced it"),
        OfS9("changed-device-trusted", "keeps trusting a device that now selects something else",
            Mishap.UnusedPlug, MembershipMutations.TrustChangedDevices, "never reported it as on"),
        OfS9("new-boot-trusted-early", "takes a new boot id for proof while the former lease may run",
            Mishap.ExactCopy, MembershipMutations.TrustNewBootEarly, "the new boot id of a copy"),
        OfS9("other-machine-trusted", "takes another machine's boot id for proof",
            Mishap.OtherCopy, MembershipMutations.TrustOtherMachine, "the new boot id of a copy"),
        OfS9("shared-identity-trusted", "identifies a machine by a value that several nodes report",
            Mishap.SharedSerial, MembershipMutations.None, "their identities differ") with
        {
            TrustsSharedIdentities = true,
        },
    ];

    private static Mutant OfS9(string name, string mistake, Mishap mishap, MembershipMutations mutation, string symptom) =>
        new(name, "S9", mistake) { Membership = mutation, World = SeedClass.Swarm, Mishap = mishap, Symptom = symptom };
}
