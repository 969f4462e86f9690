using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <content>The session's connection. A resumable one may be without; what it would send then, a replay makes up for.</content>
internal sealed partial class Session
{
    private volatile IClientLink? _link; // changes under the space's gate, as do the next two
    private volatile bool _wasAttached;
    private volatile bool _isHandedOver;

    /// <summary>Null if the session ends with its connection.</summary>
    public SpaceReplay? Replay { get; private set; }

    /// <summary>Null if the session ends with its connection.</summary>
    public SessionLinks? Links { get; private set; }

    /// <summary>The place above its root resources; see <see cref="LockSeals"/>.</summary>
    public ulong TopPlace { get; private set; }

    /// <summary>The session of a former lockd that this one replaces, if any.</summary>
    public Resume? Former { get; private set; }

    /// <summary>False until the first replay of a session with a <see cref="Former"/> has succeeded.</summary>
    public bool WasAttached => _wasAttached;

    /// <summary>Whether the next lockd would take its locks.</summary>
    public bool SurvivesRestart => Replay is { IsBarred: false } && (!_isEnded || _isHandedOver);

    /// <summary>The client waits for the next lockd, and is not sent <see cref="Ended"/>.</summary>
    public bool IsHandedOver => _isHandedOver;

    /// <summary>Its link, if that takes encoded messages and <see cref="Send"/> would hold none back. Under the gate.</summary>
    public StreamLink? DirectLink => _unrepeated is null ? _link as StreamLink : null;

    public static Refused Final(string reason) => new() { Reason = LockdProtocol.Cut(reason), IsFinal = true };

    /// <summary>Lets the session outlive its connection; before anything else is called.</summary>
    public void AllowResume(SpaceReplay replay, Resume? former)
    {
        (Replay, Former, Links) = (replay, former, new SessionLinks(this, replay.Window));
        TopPlace = replay.Seals.PlaceOf(Process, Space.Name);
    }

    /// <summary>Whether a client that names this means this session. It names the former until it has read Replayed.</summary>
    public bool Continues(Resume named) =>
        SessionRecord.NameOf(named) is var name
        && (name == Name || named.Equals(Former)
            || (_isInDoubt && named.Member != 0 && (name == Record!.Entry.Name || name == Record.Entry.FormerName)));

    public void Attach(IClientLink link)
    {
        lock (Space.Gate)
        {
            _link = link;
            _wasAttached = true;
        }
    }

    public void Send(ServerMessage message)
    {
        if (_link is { } link && (_unrepeated is null || !AwaitsRepeat(message)))
        {
            link.TrySend(message);
        }
        else if (message.AskValue is not null && _unasked is { Count: < SessionInquiries.MaxOpen })
        {
            _unasked.Add(message);
        }
    }

    /// <summary>Ends <see cref="RunAsync"/> after the messages that have arrived: the last ones may release locks.</summary>
    public void StopReceiving() => _link?.StopReceiving();

    /// <summary>The connection has broken. False: the session does not wait for another.</summary>
    public bool TrySuspend()
    {
        lock (Space.Gate)
        {
            if (Links is null || !_wasAttached || _isEnded || _isHandedOver)
            {
                return false;
            }

            _link = null;
            return true;
        }
    }

    /// <summary>Asks the client to detach, and to replay its locks to the next lockd; nothing if it can't.</summary>
    public void HandOver(Restarting restarting)
    {
        lock (Space.Gate)
        {
            if (!SurvivesRestart || _isHandedOver)
            {
                return;
            }

            _isHandedOver = true;
            Send(new ServerMessage { Restarting = restarting });
            if (_link is null)
            {
                End(SessionReplay.Restarts);
            }
        }
    }
}
