using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Identity;
using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi;

/// <summary>
/// The commands that an action needs, carried out within its deadline over as many sessions as that takes: BMCs drop sessions, have
/// no room for one, or are busy for a moment, and a node must be fenced all the same.
/// </summary>
internal sealed class IpmiConnection(
    IpmiOptions options, IpmiCredentials credentials, Deadline deadline, CancellationToken cancellation) : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly SessionDialer _dialer = new(options, credentials, deadline, cancellation);
    private IpmiSession? _session;
    private byte[]? _setupGuid;
    private byte[] _systemGuid = [];

    /// <summary>How the BMC is called in messages once there is a session.</summary>
    public string Name => $"{options.Bmc} (cipher suite {_dialer.Suite?.Id})";

    public Task<PowerState> ReadPowerAsync() =>
        WithSessionAsync(session => ChassisStatus.RunAsync(session, options, cancellation));

    /// <summary>
    /// Raises the session to the level that switching takes. Reading does without, and is a packet there and back quicker for it.
    /// </summary>
    public Task RaiseAsync() =>
        WithSessionAsync(async session =>
        {
            await SetSessionPrivilege.RaiseAsync(session, options, cancellation).ConfigureAwait(false);
            return true;
        });

    /// <inheritdoc cref="ChassisControl.RunAsync"/>
    public Task<bool> OrderAsync(PowerState wanted) =>
        WithSessionAsync(async session =>
        {
            await SetSessionPrivilege.RaiseAsync(session, options, cancellation).ConfigureAwait(false);
            return await ChassisControl.RunAsync(session, options, wanted, cancellation).ConfigureAwait(false);
        });

    /// <summary>The system's GUID. It is asked for, within a share of the remaining time, only if the set-up had none.</summary>
    public async Task<BmcIdentity> ReadGuidAsync(double share)
    {
        _systemGuid = await WithSessionAsync(session => Task.FromResult(session.SystemGuid)).ConfigureAwait(false);
        if (!BmcIdentity.IsGuid(_systemGuid))
        {
            _systemGuid = await WithinAsync(share, SystemGuid.RunAsync).ConfigureAwait(false) ?? [];
        }

        return BmcIdentity.From(_systemGuid);
    }

    /// <summary>The GUID that was read, with the inventory's serial numbers if they come within a share of the remaining time.</summary>
    public async Task<BmcIdentity> ReadInventoryAsync(double share) =>
        await WithinAsync(share, async (session, stop) =>
        {
            var (serials, board) = await FruSerials.RunAsync(session, stop).ConfigureAwait(false);
            return BmcIdentity.From(_systemGuid, serials, board);
        }).ConfigureAwait(false) ?? BmcIdentity.From(_systemGuid);

    /// <summary>Ends the session. One that stopped answering is closed too: the BMC may only be slow, and has few slots.</summary>
    public void Dispose()
    {
        if (_session is { } session)
        {
            _session = null;
            session.Close();
            session.Dispose();
        }
    }

    private async Task<T?> WithinAsync<T>(double share, Func<IpmiSession, CancellationToken, Task<T>> read)
        where T : class
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline.Remaining * share);
        try
        {
            return await WithSessionAsync(session => read(session, limit.Token), limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private Task<T> WithSessionAsync<T>(Func<IpmiSession, Task<T>> command) => WithSessionAsync(command, cancellation);

    private async Task<T> WithSessionAsync<T>(Func<IpmiSession, Task<T>> command, CancellationToken stop)
    {
        IpmiException? former = null;
        for (var pause = FirstPause; ; pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, LongestPause.Ticks)))
        {
            var isLastMoment = deadline.Remaining < options.SetupTimeout;
            try
            {
                _session ??= await ConnectAsync().ConfigureAwait(false);
                return await command(_session).ConfigureAwait(false);
            }
            catch (IpmiException error) when (
                former is not null && isLastMoment && error.Failure is FenceFailure.TimedOut or FenceFailure.Unreachable)
            {
                // The deadline cut a retry short, which says nothing new about the BMC.
                throw former;
            }
            catch (IpmiException error) when (error.Recovery == Recovery.Raise && _session is { IsRaised: false } session)
            {
                // By the specification every user may read. A BMC that thinks otherwise is given what it wants.
                await SetSessionPrivilege.RaiseAsync(session, options, stop).ConfigureAwait(false);
            }
            catch (IpmiException error) when (error.Recovery is Recovery.Repeat or Recovery.Reconnect)
            {
                former = error;
                if (error.Recovery == Recovery.Reconnect)
                {
                    Dispose();
                }

                if (deadline.Remaining <= pause)
                {
                    throw;
                }

                await Task.Delay(pause, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task<IpmiSession> ConnectAsync()
    {
        var session = await _dialer.OpenAsync().ConfigureAwait(false);

        // What was read in one session must not be taken together with an order given in another one to another machine.
        _setupGuid ??= session.SystemGuid;
        if (!_setupGuid.AsSpan().SequenceEqual(session.SystemGuid))
        {
            session.Close();
            session.Dispose();
            throw new IpmiException(FenceFailure.WrongTarget, Recovery.None,
                $"{options.Bmc} changed its system GUID between two sessions of one action: another BMC answers at its address now. Check the address.");
        }

        return session;
    }
}
