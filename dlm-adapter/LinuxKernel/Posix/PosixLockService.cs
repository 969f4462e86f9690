using System.Net;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Serves the record locks of fcntl(2) for the kernel's lock spaces. It follows their groups, so a node's POSIX locks pass on by
/// the same evidence as its other locks. <see cref="PosixMember"/> has the argument.
/// </summary>
internal sealed class PosixLockService : ISpaceCompanion, IDisposable
{
    /// <summary>The one after the kernel's own.</summary>
    public const int Port = 21065;

    // A member's endpoint is the kernel's address, this, and the endpoint for POSIX locks.
    private const char Separator = ';';

    private readonly IPlockDevice _device;
    private readonly JournalFile _journal;
    private readonly MemberNetwork _network;
    private readonly PosixHost _host;
    private readonly PosixInspector _inspector;
    private readonly ILogger _logger;

    /// <summary>Begins to serve, where a former process with this journal has stopped.</summary>
    /// <exception cref="IOException">The journal or the address can't be used.</exception>
    public PosixLockService(
        IPlockDevice device, string journal, IPEndPoint listen, NodeId self, ILease lease, ILogger logger,
        NodeNetworks networks = default, bool movesTrees = true)
    {
        (_device, _logger) = (device, logger);
        _network = Listen(listen, self, logger, networks);
        try
        {
            _journal = new JournalFile(journal);
            _host = new PosixHost(device, _journal, lease, logger, movesTrees);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            _network.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw new IOException($"can't use {journal}: {e.Message}. Run the release that wrote it, or reboot this node", e);
        }

        _inspector = new PosixInspector(_host, lease);
    }

    /// <summary>Serves this machine's kernel.</summary>
    /// <exception cref="IOException">The device, the journal or the address can't be used.</exception>
    public static PosixLockService Start(DaemonContext context, DaemonSettings settings) => new(
        new PlockDevice("/dev/dlm_plock"),
        Path.Combine(context.StateFolder, "posix", "journal"),
        new IPEndPoint(context.Address, Port),
        context.Self,
        context.Membership.Lease,
        context.Loggers.CreateLogger<PosixLockService>(),
        new NodeNetworks(() => context.Membership.Current, settings.PosixScope),
        settings.MovesTrees);

    public Task<GroupJoinOptions> OpenAsync(KernelSpace space, GroupJoinOptions options, CancellationToken cancellation)
    {
        lock (_host.Gate)
        {
            if (space.IsAdopted)
            {
                // Taking part without the locks would give them away under their holders.
                SpaceLedger ledger = _host.Core.LedgerOf(space.Id) ?? throw new IOException(
                    $"{_journal.Path} has lost the POSIX locks of lock space {space.Name}. POSIX locks there wait on all "
                    + "nodes until this one has unmounted it");
                PosixLog.Adopted(_logger, space.Name, ledger.Held.Count, ledger.Unanswered.Count);
            }
            else
            {
                _host.Input(core => core.Open(space.Id));
                _host.CarryOut();
                if (_host.Stall is { } stall)
                {
                    throw new IOException($"POSIX locks need {stall}. Free some space there");
                }
            }
        }

        return Task.FromResult(options with
        {
            Endpoint = $"{options.Endpoint}{Separator}{_network.EndPoint}",
            KeyFingerprint = _network.KeyFingerprint,
        });
    }

    public void Changed(KernelSpace space, MemberId self, GroupChange change)
    {
        _host.Input(core =>
        {
            switch (change)
            {
                case GroupChange.Started started when core.LedgerOf(space.Id) is not null:
                    LinksOf(space, self).Port.SetMembers([.. started.Members.SelectMany(WithPosixEndpoint)]);
                    core.Start(space.Id, started.Generation, self, started.Members);
                    break;
                case GroupChange.Stopped stopped:
                    core.Stop(space.Id, stopped.Generation, stopped.Departed);
                    break;
                case GroupChange.Ended:
                    core.End(space.Id);
                    break;
            }
        });
        _host.CarryOut();
    }

    public Task CloseAsync(KernelSpace space)
    {
        _host.Input(core =>
        {
            core.Close(space.Id);
            _host.Links.Remove(space.Id, out SpaceLinks? links);
            links?.Port.Close();
        });
        _host.CarryOut();
        return Task.CompletedTask;
    }

    public IReadOnlyList<MemberId> FindUnreachable(KernelSpace space)
    {
        // A long recovery of POSIX locks must not make the controller look hung.
        if (!_host.Gate.TryEnter(millisecondsTimeout: 20))
        {
            return [];
        }

        try
        {
            return _host.Core.RangesOf(space.Id)?.FindStalledPeers().Unreachable ?? [];
        }
        finally
        {
            _host.Gate.Exit();
        }
    }

    public string? Inspect(KernelSpace space, string question) => _inspector.Answer(space.Id, question);

    /// <summary>Gives nothing up: locks and unanswered records stay in the journal.</summary>
    public void Dispose()
    {
        _host.Dispose();
        _network.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _journal.Dispose();
        (_device as IDisposable)?.Dispose();
    }

    private static MemberNetwork Listen(IPEndPoint wanted, NodeId self, ILogger logger, NodeNetworks networks)
    {
        try
        {
            return MemberNetwork.Listen(wanted, self, logger, networks, defersAcks: true);
        }
        catch (IOException e)
        {
            MemberNetwork network = MemberNetwork.Listen(new(wanted.Address, 0), self, logger, networks, defersAcks: true);
            PosixLog.OtherPort(logger, wanted, e.Message, network.EndPoint);
            return network;
        }
    }

    // A member without one has lost its journal. It gets no link, and every recovery waits for it.
    private static IEnumerable<GroupMember> WithPosixEndpoint(GroupMember member) =>
        member.Endpoint.Split(Separator) is [_, string endpoint, ..] ? [member with { Endpoint = endpoint }] : [];

    private SpaceLinks LinksOf(KernelSpace space, MemberId self)
    {
        if (!_host.Links.TryGetValue(space.Id, out SpaceLinks? links))
        {
            _host.Links.Add(space.Id, links = new SpaceLinks(_host, _network, space.Id, self, _logger));
        }

        return links;
    }
}
