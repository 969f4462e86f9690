using Cluster.Consensus;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>Shells grant ahead of the core when it says that a grant is certain: so every such request must be granted.</content>
internal sealed partial class SimulatedSpace
{
    /// <summary>What is checked; a mutant replaces it.</summary>
    public Func<LockSpaceCore, ResourceName, MonotonicTime, bool> IsGrantCertain { get; init; } =
        static (core, resource, now) => core.CanGrantAtOnce(resource, now);

    /// <summary>How many grants were foreseen.</summary>
    public int Foreseen { get; private set; }

    private FencingToken? Foresee(SimulatedMember member, string root) =>
        IsGrantCertain(member.Core, ResourceName.Create(root), _now) ? member.Core.TokenAhead(1) : null;

    private void CheckForeseen(SimulatedMember member, LockId id, FencingToken? foreseen)
    {
        if (foreseen is not { } token)
        {
            return;
        }

        Foreseen++;
        LockSpaceEffects effects = member.Core.Effects;
        if (effects.Completions is not [{ Status: LockStatus.Granted } only] || only.Id != id || only.Token != token)
        {
            throw new Violation($"foresight: {id} was to get {token} at once: {string.Join(", ", effects.Completions)}");
        }
    }
}
