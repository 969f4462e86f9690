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
    /// before dlm-monitor is opened: until then the kernel creates no further lock space.
    /// </summary>
    /// <returns>The record, brought up to date.</returns>
    public static ControllerRecord Prepare(IKernel kernel, ControllerRecord record)
    {
        IReadOnlyList<FoundSpace> found = kernel.Survey().Spaces;
        SpaceRecord[] known = [.. record.Spaces.Where(space => found.Any(each => each.HasId && each.Name == space.Name))];

        // The kernel has stopped those that ran when their controller ended, but not one that was recovering.
        Array.ForEach(known, space => kernel.Apply(new KernelEffect.Stop(space.Name)));
        bool? isWaiting = known.Length == 0 ? false : kernel.IsCallerWaiting();
        bool isExplained =
            found.Any(space => !space.HasId) || known.Any(space => space.Use is KernelUse.Joining or KernelUse.Releasing);
        isWaiting = isExplained ? false : isWaiting;

        // The kernel does not show whose event it is, so each lock space is answered until the caller goes on. None is left on
        // this guess: only one that then disappears counts as released.
        foreach (SpaceRecord space in known.OrderBy(space => space.Use != KernelUse.Answering))
        {
            bool isAnswering = space.Use == KernelUse.Answering;
            bool isAhead = space.IsAnsweredAhead;
            SpaceRecord next = space with { Use = isAnswering ? KernelUse.Mounted : space.Use };
            if (isAnswering ? isWaiting != false : isWaiting == true && space.Use == KernelUse.Mounted)
            {
                Gfs2State? user = kernel.Survey().Find(space.Name)?.Gfs2;
                kernel.Apply(new KernelEffect.Answer(space.Name));
                isWaiting = kernel.IsCallerWaiting();
                isAhead = isWaiting != false;
                if (!isAnswering && !isAhead
                    && SpinWait.SpinUntil(() => kernel.Survey().Find(space.Name) is null, s_releaseTimeout)
                    && user == Gfs2State.Healthy)
                {
                    // The event's value is lost, but GFS2 had not withdrawn while the event waited: it was an unmount.
                    next = next with { Use = KernelUse.Released, LeaveValue = 0 };
                }
            }

            record = record.With(next with { IsAnsweredAhead = isAhead });
        }

        return record;
    }
}
