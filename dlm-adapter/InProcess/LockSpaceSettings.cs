using System.Net;
using Cluster.Locks.Contract;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.InProcess;

/// <summary>Which lock space to join, and how.</summary>
public sealed record LockSpaceSettings
{
    /// <summary>The space's name; it is the group's too: 1 to 64 characters of <c>a-z 0-9 . _ -</c>.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// Where other members reach this process; port 0 takes a free one. Unless set, it reads as loopback with port 0, and the
    /// process takes one free port on all peer addresses of its node that it can bind, or on loopback if there is none. An
    /// address other than a wildcard makes the lock space depend on that one network.
    /// </summary>
    public IPEndPoint ListenAddress
    {
        get;
        init
        {
            field = value;
            IsListenAddressSet = true;
        }
    } = new(IPAddress.Loopback, 0);

    /// <summary>
    /// What other members are told instead, as <c>address:port</c> or <c>name:port</c>; null: the listening address, or for a
    /// wildcard the node's peer address with the listening port.
    /// </summary>
    public string? Advertise { get; init; }

    /// <summary>
    /// Members in this process that have the same link exchange their messages in memory. Null: all members are reached by TCP.
    /// </summary>
    public InMemoryLink? Link { get; init; }

    /// <summary>The weakest evidence on which the space goes on without a member's node; the same at all members.</summary>
    public Evidence RequiredEvidence { get; init; } = Evidence.ConfirmedByHuman;

    /// <summary>
    /// How many bytes a value block has: a multiple of 8, from 8 to 256; the same at all members. A member that differs from those
    /// before it is told so by <see cref="LockSpace.Lost"/>.
    /// </summary>
    public int ValueBlockSize { get; init; } = 32;

    /// <summary>
    /// How long a request waits before a search whether it is part of a deadlock, and between searches: at most a day; <see
    /// cref="Timeout.InfiniteTimeSpan"/>: never. A request may say otherwise (<see cref="LockRequestOptions.DeadlockInterval"/>).
    /// </summary>
    public TimeSpan DeadlockInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How much of the members' common work this process takes, 0 to 10: its share of the directory, and which trees of resources it masters. One that
    /// uses a tree gets it from a member of less weight, or of equal weight that uses it less. 0: nothing that another member can do.
    /// </summary>
    public int Weight { get; init; } = 1;

    /// <summary>
    /// False: this process keeps the trees of resources that it masters, even if others use them more. It may still get those of others.
    /// </summary>
    public bool MovesTrees { get; init; } = true;

    /// <summary>
    /// The owner of all locks whose request names none (<see cref="LockRequestOptions.Owner"/>): for a process that does one thing
    /// after the other. Null: each of them stands for itself.
    /// </summary>
    public string? Owner { get; init; }

    /// <summary>Where the space logs. Default: nowhere.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>True unless <see cref="ListenAddress"/> was set, or its default was changed in place.</summary>
    internal bool ListensAtNodeAddress => !IsListenAddressSet && ListenAddress.Equals(new IPEndPoint(IPAddress.Loopback, 0));

    private bool IsListenAddressSet { get; init; }
}
