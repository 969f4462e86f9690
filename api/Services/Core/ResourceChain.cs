using Cluster.Api.Contract;

namespace Cluster.Api.Planning.Supervision;

/// <summary>
/// What this node knows of each resource of a service, and which action comes next. A resource that may have run counts as
/// stopped only after a stop has succeeded and a check has confirmed it, and while the kernel has no leftover of it.
/// A check that fails for lack of an earlier resource, such as a disk, need not confirm the stop of what was never seen to run.
/// </summary>
/// <param name="count">The number of resources.</param>
/// <param name="inherited">The phase in which a former supervisor left this node's claim; null if there is no claim.</param>
/// <param name="mutations">Never set in production.</param>
internal sealed class ResourceChain(int count, ServicePhase? inherited, SupervisorMutations mutations)
{
    private readonly Link[] _links = [.. Enumerable.Range(0, count).Select(_ => new Link())];

    private enum Mark
    {
        Unknown,
        Stopped,
        Running,

        /// <summary>It needs a stop.</summary>
        Doubtful,

        /// <summary>Its stop has succeeded, and needs a check.</summary>
        Unverified,
    }

    /// <summary>Whether this is a standby that does not meet a condition, such as a mounted cluster file system.</summary>
    public bool LacksCondition { get; set; }

    public int Count => _links.Length;

    public bool IsProbed => _links.All(link => link.Mark != Mark.Unknown);

    public bool IsStopped => _links.All(link => link.Mark == Mark.Stopped);

    /// <summary>How many resources run, counted from the first.</summary>
    public int Healthy => _links.TakeWhile(link => link.Mark == Mark.Running).Count();

    /// <summary>Whether a resource's last stop has failed.</summary>
    public bool IsBlocked => _links.Any(link => link.IsBlocked);

    /// <summary>
    /// Whether such a resource has shown signs of running. A wrong definition can fail to start and to stop on every node, and
    /// must not get them fenced one after the other.
    /// </summary>
    public bool WarrantsFence => _links.Any(link => link.IsBlocked && (link.HasRun || link.HasHung));

    /// <summary>Keeps what is known of the former resources, given each one's former index, or -1 for an added one.</summary>
    public ResourceChain Extended(int[] origins)
    {
        var chain = new ResourceChain(origins.Length, null, mutations);
        for (int at = 0; at < origins.Length; at++)
        {
            chain._links[at] = origins[at] < 0 ? new Link() : _links[origins[at]];
        }

        return chain;
    }

    /// <summary>Whether what is not stopped may be a copy that is worth keeping, and not only a probe that can't work.</summary>
    public bool MayBeAdopted => !IsBlocked && _links.Any(link => link.Mark != Mark.Stopped && !IsExcused(link));

    public bool IsDegraded => _links.Any(link => link.IsDegraded);

    public bool IsVerifying(int index) => _links[index].Mark == Mark.Unverified;

    public (int Index, ResourceAction Action)? NextProbe() =>
        Array.FindIndex(_links, link => link.Mark == Mark.Unknown) is >= 0 and var index ? (index, ResourceAction.Probe) : null;

    /// <summary>The next step towards stopping all but the first <paramref name="keep"/> resources; null if they are.</summary>
    public (int Index, ResourceAction Action)? NextStop(int keep)
    {
        int index = Array.FindLastIndex(_links, link => link.Mark != Mark.Stopped);
        if (index < keep)
        {
            return null;
        }

        // LVM-activate and others call a stopped resource stopped only in a probe, and failed in a recurring check.
        return (index, _links[index].Mark == Mark.Unverified ? ResourceAction.Probe : ResourceAction.Stop);
    }

    /// <returns>Whether the action counts as a failure.</returns>
    public bool Take(int index, ResourceAction action, ResourceResult result, bool hasTimeLeft)
    {
        (ResourceOutcome outcome, bool hasLeftover) = (result.Outcome, result.Leftover is not null);
        if (Mutants.IsOn(mutations, SupervisorMutations.IgnoreLeftover))
        {
            hasLeftover = false;
        }

        Link link = _links[index];
        link.IsDegraded = result.IsDegraded;
        bool isError = result.WasCalled && !hasLeftover && outcome is ResourceOutcome.Failed or ResourceOutcome.Unusable;
        if (link.Mark == Mark.Unknown)
        {
            link.WasAbsent = outcome == ResourceOutcome.NotRunning && !hasLeftover;

            // A former supervisor that was blocked may have seen it run.
            link.HasOnlyErred = isError && inherited != ServicePhase.Blocked;
            link.LacksPrerequisite = _links.Take(index).Any(earlier => earlier.WasAbsent);
            return TakeProbe(link, outcome, hasLeftover);
        }

        link.WasAbsent &= action != ResourceAction.Start;
        link.HasOnlyErred &= action != ResourceAction.Start && !link.HasRun;
        if (Mutants.IsOn(mutations, SupervisorMutations.ExcuseAnyFailedProbe))
        {
            (link.HasOnlyErred, link.LacksPrerequisite) = (true, true);
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.BlockOnStandbyProbe))
        {
            link.HasOnlyErred = false;
        }

        if (link.Mark == Mark.Unverified && IsExcused(link) && isError)
        {
            outcome = ResourceOutcome.NotRunning;
        }

        if (action == ResourceAction.Stop || link.Mark == Mark.Unverified)
        {
            return TakeStop(link, action == ResourceAction.Stop, outcome, hasLeftover, hasTimeLeft);
        }

        bool isRunning = outcome == ResourceOutcome.Success;
        link.Mark = isRunning ? Mark.Running : Mark.Doubtful;
        link.HasRun |= isRunning;
        link.HasHung |= outcome == ResourceOutcome.TimedOut;
        link.WasRefused = action == ResourceAction.Start && outcome == ResourceOutcome.Unusable;
        return !isRunning;
    }

    private bool IsExcused(Link link) => link.HasOnlyErred && (link.LacksPrerequisite || LacksCondition);

    private bool TakeProbe(Link link, ResourceOutcome outcome, bool hasLeftover)
    {
        // On the holder a probe proves nothing: the former supervisor may have died in the middle of a start or stop.
        bool isAbsent = inherited is null && !hasLeftover && (outcome is ResourceOutcome.NotRunning or ResourceOutcome.Unusable);
        link.Mark = outcome == ResourceOutcome.Success ? Mark.Running : isAbsent ? Mark.Stopped : Mark.Doubtful;
        link.HasRun = link.Mark == Mark.Running || inherited == ServicePhase.Running;
        link.HasHung = outcome == ResourceOutcome.TimedOut && inherited is not null;
        link.WasRefused = outcome == ResourceOutcome.Unusable
            && (inherited == ServicePhase.Starting || (inherited is null && hasLeftover));
        if (Mutants.IsOn(mutations, SupervisorMutations.RestartWhatIsAdopted) && link.Mark == Mark.Running)
        {
            link.Mark = Mark.Doubtful;
        }

        return inherited == ServicePhase.Running && outcome != ResourceOutcome.Success
            && _links.Count(each => each.Mark == Mark.Doubtful) == 1;
    }

    private bool TakeStop(Link link, bool isStop, ResourceOutcome outcome, bool hasLeftover, bool hasTimeLeft)
    {
        // An agent that refuses its parameters for every action has started nothing.
        bool hasPassed = outcome == (isStop ? ResourceOutcome.Success : ResourceOutcome.NotRunning)
            || (link.WasRefused && outcome == ResourceOutcome.Unusable);
        bool needsCheck = isStop;
        if (Mutants.IsOn(mutations, SupervisorMutations.TrustStopUnchecked))
        {
            needsCheck = false;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.IgnoreFailedStop))
        {
            hasPassed = true;
        }

        if (!hasPassed)
        {
            link.HasRun |= !isStop && outcome == ResourceOutcome.Success;
            (link.Mark, link.IsBlocked) = (Mark.Doubtful, link.IsBlocked || !hasTimeLeft);
        }
        else if (needsCheck)
        {
            link.Mark = Mark.Unverified;
        }
        else if (hasLeftover)
        {
            // The agent has done its part, and the machine is healthy. Waiting is safe, so this never costs the node its power.
            (link.Mark, link.IsBlocked) = (Mark.Doubtful, true);
            (link.HasRun, link.HasHung) = (false, false);
            if (Mutants.IsOn(mutations, SupervisorMutations.FenceForLeftover))
            {
                link.HasRun = true;
            }

            return true;
        }
        else
        {
            (link.Mark, link.IsBlocked) = (Mark.Stopped, false);
            (link.HasRun, link.HasHung, link.WasRefused) = (false, false, false);
        }

        return !hasPassed;
    }

    private sealed class Link
    {
        public Mark Mark { get; set; }

        public bool IsBlocked { get; set; }

        public bool IsDegraded { get; set; }

        public bool HasRun { get; set; }

        public bool HasHung { get; set; }

        public bool WasRefused { get; set; }

        /// <summary>Its first probe has found it cleanly stopped, and it was not started since.</summary>
        public bool WasAbsent { get; set; }

        /// <summary>Its first probe has failed, and it has not run since.</summary>
        public bool HasOnlyErred { get; set; }

        /// <summary>An earlier resource was absent at its first probe.</summary>
        public bool LacksPrerequisite { get; set; }
    }
}
