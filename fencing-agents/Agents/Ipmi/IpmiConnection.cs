using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Identity;
using Cluster.Fencing.Ipmi.Session;

namespace Cluster.Fencing.Ipmi;

/// <summary>
/// The commands that an action needs, carried out within its deadline over as many sessions as that takes: BMCs drop sessions, have
/// no room for one, or are busy for a moment, and a node must be fenced all the same.
/// </summary>
internal sealed class IpmiConnection(IpmiOptions options, byte[] password, Deadline deadline, CancellationToken cancellation)
    : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private IpmiSession? _session;
    private CipherSuite? _agreed;
    private byte[]? _guid;

    /// <summary>The cipher suite of the session; null before there was one.</summary>
    public int? CipherSuite => _agreed?.Id;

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

    public Task OrderAsync(PowerState wanted) =>
        WithSessionAsync(async session =>
        {
            await SetSessionPrivilege.RaiseAsync(session, options, cancellation).ConfigureAwait(false);
            await ChassisControl.RunAsync(session, options, wanted, cancellation).ConfigureAwait(false);
            return wanted;
        });

    /// <summary>
    /// What the BMC says of its machine. The inventory, which takes many packets, is read only where the GUID alone does not settle
    /// whether it is the machine that is known by <paramref name="known"/>.
    /// </summary>
    public Task<BmcIdentity> ReadIdentityAsync(IReadOnlyList<string> known) => ReadIdentityAsync(known, cancellation);

    /// <summary>
    /// The same before an action, which it must neither hold up nor prevent: nearly always the GUID that came with the session settles it without a packet more. What a BMC
    /// doesn't tell within a quarter of what is left, it has not told.
    /// </summary>
    public async Task<BmcIdentity> LookAtIdentityAsync(IReadOnlyList<string> known)
    {
        var told = BmcIdentity.From(await WithSessionAsync(session => Task.FromResult(session.SystemGuid)).ConfigureAwait(false));
        if (told.Compare(known) == ProbeVerdict.Good)
        {
            return told;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline.Remaining / 4);
        try
        {
            return await ReadIdentityAsync(known, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return told;
        }
    }

    public void Dispose()
    {
        if (_session is { } session)
        {
            _session = null;
            session.Close();
            session.Dispose();
        }
    }

    private async Task<BmcIdentity> ReadIdentityAsync(IReadOnlyList<string> known, CancellationToken stop)
    {
        var guid = await WithSessionAsync(
            session => BmcIdentity.IsGuid(session.SystemGuid) ? Task.FromResult(session.SystemGuid) : SystemGuid.RunAsync(session, stop), stop).ConfigureAwait(false);
        var identity = BmcIdentity.From(guid);
        if (identity.IsEmpty || (identity.Compare(known) != ProbeVerdict.Good && known.Any(BmcIdentity.MayBeSerial)))
        {
            var serials = await WithSessionAsync(session => FruSerials.RunAsync(session, stop), stop).ConfigureAwait(false);
            identity = BmcIdentity.From(guid, serials);
        }

        return identity;
    }

    private Task<T> WithSessionAsync<T>(Func<IpmiSession, Task<T>> command) => WithSessionAsync(command, cancellation);

    private async Task<T> WithSessionAsync<T>(Func<IpmiSession, Task<T>> command, CancellationToken stop)
    {
        for (var pause = FirstPause; ; pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, LongestPause.Ticks)))
        {
            try
            {
                _session ??= await ConnectAsync().ConfigureAwait(false);
                return await command(_session).ConfigureAwait(false);
            }
            catch (IpmiException error) when (error.Recovery == Recovery.Raise && _session is { IsRaised: false } session)
            {
                // By the specification every user may read. A BMC that thinks otherwise is given what it wants.
                await SetSessionPrivilege.RaiseAsync(session, options, stop).ConfigureAwait(false);
            }
            catch (IpmiException error) when (error.Recovery is Recovery.Repeat or Recovery.Reconnect)
            {
                if (error.Recovery == Recovery.Reconnect)
                {
                    _session?.Dispose();
                    _session = null;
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
        // Once a suite was agreed on, a later session of the same action uses no other one.
        IReadOnlyList<CipherSuite> suites = _agreed is null ? options.Suites : [_agreed];
        for (var at = 0; ; at++)
        {
            try
            {
                var session = await ConnectAsync(suites[at]).ConfigureAwait(false);
                RequireSameSystem(session);
                _agreed = suites[at];
                return session;
            }
            catch (IpmiException error) when (error.Recovery == Recovery.NextSuite && at + 1 < suites.Count)
            {
                // The next suite is tried.
            }
        }
    }

    // What was read in one session must not be taken together with an order given in another one to another machine.
    private void RequireSameSystem(IpmiSession session)
    {
        _guid ??= session.SystemGuid;
        if (!_guid.AsSpan().SequenceEqual(session.SystemGuid))
        {
            session.Dispose();
            throw new IpmiException(FenceFailure.WrongTarget, Recovery.None,
                $"{options.Bmc} changed its system GUID between two sessions of one action: another BMC answers at its address now. Check the address.");
        }
    }

    private async Task<IpmiSession> ConnectAsync(CipherSuite suite)
    {
        var channel = await UdpChannel.OpenAsync(options, deadline, cancellation).ConfigureAwait(false);
        try
        {
            return await new SessionOpener(channel, options, suite, cancellation).OpenAsync(password).ConfigureAwait(false);
        }
        catch
        {
            channel.Dispose();
            throw;
        }
    }
}
