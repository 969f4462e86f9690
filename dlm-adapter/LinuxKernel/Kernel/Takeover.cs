using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Prepares the lock spaces of an earlier controller for adoption.</summary>
internal static class Takeover
{
    private static readonly TimeSpan s_releaseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A lock space that another program has run, so that its members are unknown; or null.</summary>
    public static string? FindForeign(IKernel kernel, ControllerRecord record) =>
        kernel.Survey().Spaces.FirstOrDefault(space => space.HasId && record.Find(space.Name) is null)?.Name;

    /// <summary>
    /// Stops the lock spaces, and settles the one event that the earlier controller may have lost or left unrecorded. Call it
    /// before dlm-monitor is opened: until then the kernel sends no further event.
    /// </summary>
    /// <returns>The record, brought up to date.</returns>
    public static ControllerRecord Prepare(IKernel kernel, ControllerRecord record)
    {
        IReadOnlyList<FoundSpace> found = kernel.Survey().Spaces;
        SpaceRecord[] known = [.. record.Spaces.Where(space => found.Any(each => each.HasId && each.Name == space.Name))];

        // The kernel has stopped those that ran when their controller ended, but not one that was recovering.
        Array.ForEach(known, space => kernel.Apply(new KernelEffect.Stop(space.Name)));
        bool? isWaiting = known.Length == 0 ? null : kernel.IsCallerWaiting();
        if (isWaiting == false)
        {
            return known.Where(space => space.Use == KernelUse.Joining)
                .Aggregate(record, (amended, space) => With(amended, space with { Use = KernelUse.Mounted }));
        }

        bool isExplained =
            found.Any(space => !space.HasId) || known.Any(space => space.Use is KernelUse.Joining or KernelUse.Releasing);
        return isWaiting == true && !isExplained ? AnswerLostUnmount(kernel, record, known) : record;
    }

    // The kernel does not show whose event it is, so each lock space is answered until the caller goes on. None is left on this
    // guess: only one that then disappears counts as released.
    private static ControllerRecord AnswerLostUnmount(IKernel kernel, ControllerRecord record, SpaceRecord[] known)
    {
        foreach (SpaceRecord space in known.Where(space => space is { Use: KernelUse.Mounted, IsAnsweredAhead: false }))
        {
            kernel.Apply(new KernelEffect.Answer(space.Name));
            record = With(record, space with { IsAnsweredAhead = true });
            if (kernel.IsCallerWaiting() != true)
            {
                SpinWait.SpinUntil(() => kernel.Survey().Find(space.Name) is null, s_releaseTimeout);
                break;
            }
        }

        return record;
    }

    private static ControllerRecord With(ControllerRecord record, SpaceRecord changed) =>
        record with { Spaces = [.. record.Spaces.Select(space => space.Name == changed.Name ? changed : space)] };
}
