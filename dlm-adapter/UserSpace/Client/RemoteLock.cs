using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>A lock that lockd holds for this process.</summary>
internal sealed partial class RemoteLock(
    LockdClient client,
    ulong number,
    string resource,
    RemoteLock? parent,
    LockRequestOptions? options,
    LossSignal loss,
    NoticeDispatcher notices)
    : ManagedLock(client.Name, resource, parent, options, loss, notices)
{
    private readonly string? _owner = options?.Owner ?? parent?._owner ?? client.Owner;

    public override bool IsValid => base.IsValid && client.IsConnected;

    private ulong Number => number;

    protected override int ValueBlockSize => client.ValueBlockSize;

    protected override WaitTimer Timeouts => client.Timeouts;

    protected override void SendRequest(LockMode mode, LockRequestOptions options) => client.Send(new ClientMessage
    {
        TakeLock = new TakeLock
        {
            Lock = number,
            Resource = Resource,
            Mode = mode.ToWire(),
            Flags = (uint)options.Flags,
            Owner = _owner ?? "",
            Deadlock = options.ToDeadlockTerms(),
            Parent = parent?.Number ?? 0,
            NoNoticeTimeout = options.NoNoticeTimeout,
            FormerProcess = options.FormerProcess,
            Range = options.ToRangeTerms(isLocal: false).ToWire(),
        },
    });

    protected override void SendConvert(LockMode mode, LockRequestOptions options, ValueContents value) => client.Send(new ClientMessage
    {
        ConvertLock = new ConvertLock
        {
            Lock = number,
            Mode = mode.ToWire(),
            Flags = (uint)options.Flags,
            Deadlock = options.ToDeadlockTerms(),
            Value = value.ToWire(),
        },
    });

    protected override ValueTask<HeldLock> RequestBelowAsync(
        ResourceName resource, LockMode mode, LockRequestOptions? options, CancellationToken cancellation) =>
        client.RequestAsync(resource, this, mode, options, cancellation);

    protected override void SendCancel() => client.Send(new ClientMessage { CancelConversion = new CancelConversion { Lock = number } });

    protected override void SendRelease(LockFlags flags, ValueContents value)
    {
        client.SendRelease(number, flags, value);
        client.Forget(number); // Second: it may say goodbye, after which lockd reads nothing.
    }
}
