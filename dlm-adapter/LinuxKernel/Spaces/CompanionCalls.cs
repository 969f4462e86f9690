using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>Makes one lock space's calls to the companion in order, but off the control loop.</summary>
internal sealed class CompanionCalls(ISpaceCompanion? companion, GroupJoinOptions plain, ILogger logger, Action<Exception> fail)
{
    private static readonly TimeSpan s_openTimeout = TimeSpan.FromSeconds(30);

    private Task _last = Task.CompletedTask;
    private GroupJoinOptions? _opened;
    private volatile KernelSpace? _served;

    /// <summary>Opens it unless it is open, and gives the options to join with.</summary>
    public Task<GroupJoinOptions> OpenAsync(bool isAdopted) => Then(async () =>
    {
        if (companion is null || _opened is not null)
        {
            return _opened ?? plain;
        }

        KernelSpace space = Describe(isAdopted);
        try
        {
            using CancellationTokenSource deadline = new(s_openTimeout);
            _opened = await companion.OpenAsync(space, plain, deadline.Token).ConfigureAwait(false);
            _served = space;
        }
        catch (Exception e) when (isAdopted)
        {
            Log.AdoptedWithoutCompanion(logger, space.Name, e.Message);
            _opened = plain;
        }

        return _opened;
    });

    /// <summary>The options of a member that is adopted only to leave; given when the earlier calls have ended.</summary>
    public Task<GroupJoinOptions> DrainAsync() => Then(() => Task.FromResult(plain));

    public void Changed(MemberId self, GroupChange change) => Call(() =>
    {
        if (_served is { } space)
        {
            companion!.Changed(space, self, change);
        }

        return Task.CompletedTask;
    });

    public void Close() => Call(() =>
    {
        KernelSpace space = _served ?? Describe(isAdopted: true);
        (_served, _opened) = (null, null);
        return companion?.CloseAsync(space) ?? Task.CompletedTask;
    });

    public string? Inspect(string question) => _served is { } space ? companion!.Inspect(space, question) : null;

    public IReadOnlyList<MemberId> FindUnreachable() => _served is { } space ? companion!.FindUnreachable(space) : [];

    private KernelSpace Describe(bool isAdopted) =>
        new(plain.KernelLockSpace!, plain.Group, SpaceNames.IdOf(plain.KernelLockSpace!), isAdopted);

    private void Call(Func<Task> call) => _ = Then(async () =>
    {
        try
        {
            await call().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            fail(e);
        }

        return plain;
    });

    // Only the control loop calls it.
    private Task<GroupJoinOptions> Then(Func<Task<GroupJoinOptions>> call)
    {
        Task<GroupJoinOptions> next = _last.ContinueWith(_ => call(), TaskScheduler.Default).Unwrap();
        _last = next;
        return next;
    }
}
