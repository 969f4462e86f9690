using System.Net;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// Opens the sessions of one action. It tries every address of the BMC's name until one answers. Once there was a session, later
/// ones use the same address and cipher suite.
/// </summary>
internal sealed class SessionDialer(
    IpmiOptions options, IpmiCredentials credentials, Deadline deadline, CancellationToken cancellation)
{
    private IPAddress[]? _addresses;
    private int _rounds;

    /// <summary>The cipher suite that was agreed on; null before the first session.</summary>
    public CipherSuite? Suite { get; private set; }

    /// <exception cref="IpmiException">There is no session, and why.</exception>
    public async Task<IpmiSession> OpenAsync()
    {
        var addresses = _addresses ??= await BmcAddress.ResolveAsync(options, deadline, cancellation).ConfigureAwait(false);
        _rounds++;
        List<IpmiException> failures = [];
        foreach (var address in addresses)
        {
            var share = deadline.Remaining / (addresses.Length - failures.Count);
            var wait = TimeSpan.FromTicks(Math.Min(share.Ticks, options.SetupTimeout.Ticks * _rounds));
            try
            {
                var session = await OpenAsync(address, addresses.Length > 1 ? wait : null).ConfigureAwait(false);
                (_addresses, Suite) = ([address], session.Suite);
                return session;
            }
            catch (IpmiException error) when (addresses.Length > 1 && error.Failure == FenceFailure.Unreachable)
            {
                failures.Add(error);
            }
        }

        var cause = failures.Find(error => error.Recovery == Recovery.Reconnect) ?? failures[^1];
        throw new IpmiException(
            cause.Failure, cause.Recovery, $"{cause.Message} Tried: {string.Join(", ", addresses.AsEnumerable())}.");
    }

    private async Task<IpmiSession> OpenAsync(IPAddress address, TimeSpan? firstAnswerWithin)
    {
        var channel = UdpChannel.Open(address, options, deadline);
        try
        {
            return await new SessionOpener(channel, options, credentials, cancellation)
                .OpenAsync(Suite is null ? options.Suites : [Suite], firstAnswerWithin).ConfigureAwait(false);
        }
        catch
        {
            channel.Dispose();
            throw;
        }
    }
}
