using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Cluster.Client;
using Cluster.Client.Protocol;
using Cluster.Membership;

namespace Cluster.Api.Server.Hosting;

/// <summary><c>clusterd --restart</c>: has the running daemon restart in place, and waits until it has its lease again.</summary>
internal static class RestartClient
{
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(10);

    // Preparing takes several elections at worst. Less than the unit's TimeoutStartSec.
    private static readonly TimeSpan s_prepareTimeout = TimeSpan.FromSeconds(80);

    /// <param name="socket">The member socket.</param>
    /// <param name="grace">How long the cluster waits for the next daemon.</param>
    /// <param name="isDry">Only asks whether it could.</param>
    /// <returns>What went wrong, and what to do; null if nothing did.</returns>
    public static async Task<RestartRefusal?> RunAsync(string socket, TimeSpan grace, bool isDry)
    {
        try
        {
            (ulong incarnation, RestartRefusal? refusal) = await AskAsync(socket, isDry).ConfigureAwait(false);
            return refusal is not null
                ? refusal with { Reason = $"clusterd can't restart and keep its members: {refusal.Reason}" }
                : isDry ? null
                : await WaitForLeaseAsync(socket, incarnation, grace + s_answerTimeout).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return new($"clusterd did not answer on {socket} in time; see its log", IsTemporary: true);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return new(
                $"can't reach clusterd on {socket}: {e.Message}; check that it runs, and run this as root or as its user. "
                + "After a change of members.socket, stop clusterd and start it instead",
                IsTemporary: true);
        }
    }

    /// <summary>The cluster's feature level, as the running daemon knows it.</summary>
    /// <exception cref="IOException">The daemon did not answer.</exception>
    public static async Task<uint> ReadLevelAsync(string socket)
    {
        using var timeout = new CancellationTokenSource(s_answerTimeout);
        string advice = $"no daemon reported the feature level on {socket}; check that one of 0.9.0 or later runs";
        try
        {
            ServerMessage? first =
                await TalkAsync(socket, null, timeout.Token).FirstOrDefaultAsync(timeout.Token).ConfigureAwait(false);
            return first is { Welcome.FeatureLevel: > 0 and var level } ? level : throw new IOException(advice);
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException)
        {
            throw new IOException(advice, e);
        }
    }

    /// <summary>Unless it is dry or refused, returns when the daemon has closed the connection.</summary>
    private static async Task<(ulong Incarnation, RestartRefusal? Refusal)> AskAsync(string socket, bool isDry)
    {
        using var timeout = new CancellationTokenSource(s_answerTimeout);
        ulong incarnation = 0;
        var restart = new ClientMessage { Restart = new Restart { Request = 1, IsDry = isDry } };
        await foreach (ServerMessage message in TalkAsync(socket, restart, timeout.Token).ConfigureAwait(false))
        {
            switch (message)
            {
                case { Welcome.Restarts: false }:
                    return (0, new("the running daemon is of a release that can't; stop it and start it instead"));
                case { Welcome: { } welcome }:
                    incarnation = welcome.Lease.Incarnation;
                    timeout.CancelAfter(s_prepareTimeout);
                    break;
                case { Refused: { } refused }:
                    return (0, new(refused.Detail, IsTemporary: refused.Reason == RefusalReason.Stopping));
                case { Result: { } result } when isDry || !result.Accepted:
                    return (incarnation, result.Accepted ? null : new(result.Detail, result.IsTemporary));
            }
        }

        return isDry || incarnation == 0 ? throw new IOException("it closed the connection") : (incarnation, null);
    }

    private static async Task<RestartRefusal?> WaitForLeaseAsync(string socket, ulong incarnation, TimeSpan limit)
    {
        using var timeout = new CancellationTokenSource(limit);
        while (true)
        {
            try
            {
                await foreach (ServerMessage message in TalkAsync(socket, null, timeout.Token).ConfigureAwait(false))
                {
                    switch (message.Welcome?.Lease ?? message.Lease)
                    {
                        case { } lease when lease.Incarnation != incarnation:
                            return new("clusterd has restarted, but its members have lost their locks; see its log");
                        case { } lease when lease.DeadlineNs > BootTime.Now.Nanoseconds:
                            return null;
                    }
                }
            }
            catch (Exception e) when (e is IOException or SocketException)
            {
                // The next daemon does not listen yet.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), timeout.Token).ConfigureAwait(false);
        }
    }

    /// <summary>One connection: says hello, sends a request if there is one, and yields what the daemon sends.</summary>
    private static async IAsyncEnumerable<ServerMessage> TalkAsync(
        string path, ClientMessage? request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation).ConfigureAwait(false);
        using var stream = new NetworkStream(socket);
        ulong number = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var hello = new ClientMessage { Hello = new Hello { Version = ProtocolMapping.Version, Process = number } };
        byte[] frames = request is null ? MemberFrames.Encode(hello)
            : [.. MemberFrames.Encode(hello), .. MemberFrames.Encode(request)];
        await stream.WriteAsync(frames, cancellation).ConfigureAwait(false);
        var incoming = new MemberFrames(stream, MemberFrames.MaxServerBytes);
        while (await incoming.ReadAsync(cancellation).ConfigureAwait(false) is { } frame)
        {
            yield return ServerMessage.Parser.ParseFrom(frame.Span);
        }
    }
}
