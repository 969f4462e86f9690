using Cluster.Api.Contract;
using Mark = Cluster.Api.Supervision.ResourceMark;

namespace Cluster.Api.Supervision;

/// <summary>
/// What this node knows of each resource of a service, and which action comes next. A resource that may have run counts as
/// stopped only after a stop has succeeded and a check has confirmed it, and while the kernel has no leftover of it.
/// A check that fails for lack of an earlier resource, such as a disk, need not confirm the stop of what was never seen to run.
/// </summary>
/// <param name="count">The number of resources. Those that were removed come last.</param>
/// <param name="inherited">The phase in which a former supervisor left this node's claim; null if there is no claim.</param>
/// <param name="mutations">Never set in production.</param>
internal sealed class ResourceChain(int count, ServicePhase? inherited, SupervisorMutations mutations)
{
    private readonly ResourceLink[] _links = [.. Enumerable.Range(0, count).Select(_ => new ResourceLink())];

    /// <summary>Whether this is a standby that does not meet a condition, such as a mounted cluster file system.</summary>
    public bool LacksCondition { get; set; }

    /// <summary>Whether this is a standby, and all nodes have probed these resources before.</summary>
    public bool IsKnownStandby { get; set; }

    /// <summary>Whether this standby had broken programs and no copy before the present revision.</summary>
    public bool WasOnlyBroken { get; init; }

    /// <summary>Whether that is so now.</summary>
    public bool IsOnlyBroken => (IsProbed ? IsKnownStandby && _links.Any(link => link.IsUnclear) : WasOnlyBroken)
        && _links.All(link => link is { Mark: Mark.Stopped or Mark.Unknown } or { IsUnclear: true });

    /// <summary>Whether a former supervisor has reported a copy on this standby.</summary>
    public bool HadCopy { get; init; }

    public int Count => _links.Length;

    public bool IsProbed => _links.All(link => link.Mark != Mark.Unknown);

    public bool IsStopped => _links.All(link => link.Mark == Mark.Stopped);

    public IReadOnlyList<ResourceLink> Links => _links;

    /// <summary>The index of the first needed resource that does not run; <see cref="Count"/> if all do.</summary>
    public int Healthy =>
        _links.TakeWhile(link => link.Mark == Mark.Running || link.Role != ResourceRole.Needed).Count();

    public bool IsWhole => Healthy == Count;

    /// <summary>
    /// Whether a resource runs or has outlasted a stop, or the kernel has a part of one. A probe that only fails shows no copy.
    /// </summary>
    public bool HasCopy => _links.Any(
        link => link is { Mark: Mark.Running or Mark.Started } or { Mark: Mark.Doubtful, HasRun: true } or { HasLeftover: true });

    public bool IsStale => _links.Any(link => link.IsStale);

    /// <summary>Whether a resource's last stop has failed.</summary>
    public bool IsBlocked => _links.Any(link => link.IsBlocked);

    /// <summary>
    /// Whether such a resource has shown signs of running. A wrong definition can fail to start and to stop on every node, and
    /// must not get them fenced one after the other.
    /// </summary>
    public bool WarrantsFence =>
        _links.Any(link => link is { IsBlocked: true, Role: not ResourceRole.Added } && (link.HasRun || link.HasHung));

    /// <summary>Keeps what is known of the former resources, given each one's former index, or -1 for an added one.</summary>
    public ResourceChain Edited(int[] origins)
    {
        var chain = new ResourceChain(origins.Length, null, mutations);
        for (int at = 0; at < origins.Length; at++)
        {
            chain._links[at] = origins[at] < 0 ? new ResourceLink { IsNew = true } : _links[origins[at]];
        }

        return chain;
    }

    /// <summary>Whether what is not stopped may be a copy that is worth keeping, and not only a probe that can't work.</summary>
    public bool MayBeAdopted =>
        !IsBlocked && _links.Any(link => link.Mark != Mark.Stopped && !IsExcused(link) && !(link.IsUnclear && IsKnownStandby));

    public bool IsDegraded => _links.Any(link => link.IsDegraded);

    public bool IsVerifying(int index) => _links[index].Mark == Mark.Unverified;

    /// <summary>Has the stopped resources probed again. They count as stopped meanwhile.</summary>
    public void LookAgain(Predicate<ResourceLink>? except = null) => Array.ForEach(_links, link =>
        link.IsStale = link is { Mark: Mark.Stopped, Role: not ResourceRole.Removed } && except?.Invoke(link) != true);

    public (int Index, ResourceAction Action)? NextProbe() =>
        Array.FindIndex(_links, link => link.Mark == Mark.Unknown || link.IsStale) is >= 0 and var index
            ? (index, ResourceAction.Probe)
            : null;

    /// <summary>The next step towards stopping the resources from <paramref name="keep"/> on; null if they are stopped.</summary>
    /// <param name="keep">How many may run on.</param>
    /// <param name="isRestart">Neither a removed resource nor an added one that does not stop may hold a restart up.</param>
    public (int Index, ResourceAction Action)? NextStop(int keep, bool isRestart = false)
    {
        int index = Array.FindLastIndex(_links, link => link.Mark != Mark.Stopped
            && !(isRestart && link is { Role: ResourceRole.Removed } or { Role: ResourceRole.Added, IsStuck: true }));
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

        ResourceLink link = _links[index];
        (link.IsDegraded, link.HasLeftover) = (result.IsDegraded, hasLeftover);
        bool showsNothing = outcome is not (ResourceOutcome.Success or ResourceOutcome.NotRunning) && !hasLeftover;
        link.IsUnclear = link.Mark == Mark.Unknown
            ? showsNothing && outcome != ResourceOutcome.Unusable && inherited is null && !HadCopy
            : link.IsUnclear && (action == ResourceAction.Stop || (action == ResourceAction.Probe && showsNothing));
        bool isAnswer = action is ResourceAction.Probe or ResourceAction.Check
            && outcome is ResourceOutcome.Success or ResourceOutcome.NotRunning;
        link.HasAnswered |= isAnswer && !link.IsPresumed;
        bool isAlone = _links.Take(index).All(earlier => earlier.Mark == Mark.Stopped);
        link.AnswersAlone |= isAnswer && outcome == ResourceOutcome.NotRunning && isAlone;
        if (action == ResourceAction.Probe && link.Mark == Mark.Stopped)
        {
            link.IsUnclear |= outcome == ResourceOutcome.Failed && !hasLeftover && link.AnswersAlone && !LacksCondition;

            // An error shows no copy where none was known, and one sick standby must not keep the service down.
            link.HasRun = outcome == ResourceOutcome.Success;
            link.Mark = link.HasRun ? Mark.Running : hasLeftover ? Mark.Doubtful : Mark.Stopped;
            link.WasRefused = hasLeftover && outcome == ResourceOutcome.Unusable;
            link.HasOnlyErred &= !link.HasRun;
            link.IsStale = false;
            return false;
        }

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
        if (!isRunning && link.Mark == Mark.Started && hasTimeLeft)
        {
            return false;
        }

        link.Mark = !isRunning ? Mark.Doubtful : action == ResourceAction.Start ? Mark.Started : Mark.Running;
        if (Mutants.IsOn(mutations, SupervisorMutations.TrustStartUnchecked) && isRunning)
        {
            link.Mark = Mark.Running;
        }

        link.HasRun |= isRunning;
        link.HasHung |= outcome == ResourceOutcome.TimedOut;
        link.WasRefused = action == ResourceAction.Start && outcome == ResourceOutcome.Unusable;
        return !isRunning;
    }

    /// <summary>
    /// Takes a resource for stopped after its stop has failed too, if no supervisor can have started it here and nothing shows a
    /// copy. As in a look, a broken program on a standby or in an edit must not keep the service down.
    /// </summary>
    /// <param name="link">The resource.</param>
    /// <param name="keepsTrying">Whether nothing waits for the stop.</param>
    public bool TryDismiss(ResourceLink link, bool keepsTrying)
    {
        bool isDismissed = link.IsUnclear && (IsKnownStandby || link.IsNew) && !keepsTrying;
        if (Mutants.IsOn(mutations, SupervisorMutations.BlockOnBrokenStandby))
        {
            isDismissed = false;
        }

        if (isDismissed)
        {
            (link.Mark, link.IsBlocked, link.IsStuck) = (Mark.Stopped, false, false);
        }

        return isDismissed;
    }

    private bool IsExcused(ResourceLink link) => link.HasOnlyErred && (link.LacksPrerequisite || LacksCondition);

    private bool TakeProbe(ResourceLink link, ResourceOutcome outcome, bool hasLeftover)
    {
        // On the holder a probe proves nothing: the former supervisor may have died in the middle of a start or stop.
        bool isAbsent = inherited is null && !hasLeftover && (outcome is ResourceOutcome.NotRunning or ResourceOutcome.Unusable);
        link.Mark = outcome == ResourceOutcome.Success ? Mark.Running : isAbsent ? Mark.Stopped : Mark.Doubtful;
        link.HasRun = link.Mark == Mark.Running || (inherited == ServicePhase.Running && link.Role != ResourceRole.Added);
        link.HasHung = outcome == ResourceOutcome.TimedOut && inherited is not null;
        link.WasRefused = outcome == ResourceOutcome.Unusable
            && (inherited == ServicePhase.Starting || (inherited is null && hasLeftover));
        if (Mutants.IsOn(mutations, SupervisorMutations.RestartWhatIsAdopted) && link.Mark == Mark.Running)
        {
            link.Mark = Mark.Doubtful;
        }

        return inherited == ServicePhase.Running && outcome != ResourceOutcome.Success && link.Role == ResourceRole.Needed
            && _links.Count(each => each is { Mark: Mark.Doubtful, Role: ResourceRole.Needed }) == 1;
    }

    private bool TakeStop(ResourceLink link, bool isStop, ResourceOutcome outcome, bool hasLeftover, bool hasTimeLeft)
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

            // A check that has never worked is a wrong definition, and does not contradict the stop.
            link.HasRun &= isStop || link.HasAnswered || inherited == ServicePhase.Running;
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
            (link.IsUnclear, link.IsStuck) = (false, false);
        }

        return !hasPassed;
    }
}
