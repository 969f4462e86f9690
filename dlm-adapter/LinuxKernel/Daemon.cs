using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Linux;
using Cluster.Locks.Hosting;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Cluster.Locks.LinuxKernel.Posix;
using Cluster.Locks.LinuxKernel.Spaces;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel;

/// <summary>Takes control of this machine's lock manager, in the order that the kernel demands, and gives it up again.</summary>
internal sealed class Daemon(DaemonSettings settings, ILoggerFactory loggers)
{
    private const string StateFolder = "/run/cluster-dlmd";

    private static readonly TimeSpan s_bootWait = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_lastEventWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_releaseWait = TimeSpan.FromSeconds(15);

    private readonly ILogger _logger = loggers.CreateLogger(Log.Category);
    private readonly KernelFiles _kernel = new();

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(CancellationToken signal)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            return Refuse("only root can control the kernel's lock manager");
        }

        if (ProcFs.FindProcess("dlm_controld", orHolding: "/dlm-monitor") is { } rival)
        {
            return Refuse($"dlm_controld (process {rival}) controls this kernel; unmount, and disable dlm.service");
        }

        if (!ConfigFs.IsPresent)
        {
            throw new IOException("/sys/kernel/config/dlm is missing; run modprobe dlm, and mount configfs");
        }

        using SafeFileHandle? alone = TryLock();
        if (alone is null)
        {
            return Refuse("another cluster-dlmd is running");
        }

        ControllerRecord record = new RecordFile(StateFolder).Load();
        if (Takeover.FindForeign(_kernel, record) is { } foreign)
        {
            return Refuse($"lock space {foreign} is not in {StateFolder}, and may be left from dlm_controld; reboot this node");
        }

        // Never disposed: its end is the end of the process, which leaves no group.
        Log.Waiting(_logger, $"clusterd at {settings.MemberSocket}");
        Task<MembershipClient> connected = MembershipClient.ConnectAsync(settings.MemberSocket, signal);
        MembershipClient client = await WithoutHoldingUpBootAsync(connected, "clusterd", signal).ConfigureAwait(false);
        _ = client.ReportUntilDisposedAsync();
        if (client.Current.Self.Value > int.MaxValue)
        {
            return Refuse($"the kernel takes node ids up to {int.MaxValue}, not {client.Current.Self.Value}; add the node again");
        }

        KernelAddress address = await ChooseAddressAsync(client, record, signal).ConfigureAwait(false);
        if (address.Problem is { } problem)
        {
            return Refuse(problem);
        }

        if (address.IsSctp && !Directory.Exists(SctpTable.Folder))
        {
            return Refuse("--protocol sctp needs the kernel's sctp module; run modprobe sctp, also at each boot");
        }

        DaemonContext context = new(client, "/", StateFolder, client.Current.Self, address, settings.RequiredEvidence, loggers);
        return await ControlAsync(context, record, signal).ConfigureAwait(false);
    }

    private async Task<int> ControlAsync(DaemonContext context, ControllerRecord record, CancellationToken signal)
    {
        string address = context.Kernel.ToString();

        // Release 0.7.0 wrote a link-local address without its scope, at which the kernel can't listen.
        bool isConfigured = record.Address == address && ConfigFs.IsLocal(context.Self.Value)
            && (!context.Address.IsIPv6LinkLocal || KernelFiles.HasLockSpaces);
        if (!isConfigured)
        {
            if (!SpinWait.SpinUntil(() => !KernelFiles.HasLockSpaces, s_releaseWait))
            {
                return Refuse("the kernel has lock spaces under another node id or address; unmount them, or reboot this node");
            }

            ConfigFs.Clear();
        }

        ConfigFs.SetCluster(context.Membership.Current.Cluster, context.Kernel.IsSctp);

        // The takeover can bring about an event.
        UeventSocket events = new();
        record = Takeover.Prepare(_kernel, record) with { Address = address };
        new RecordFile(StateFolder).Save(record);

        ClientSetup clients = new(_logger);
        clients.Start();
        using PosixLockService? posix = PosixLockService.Start(context, settings);
        KernelSurvey before = _kernel.Survey();

        // While it is open the kernel sends events. When it closes, however this process ends, the kernel stops its lock spaces.
        using SafeFileHandle monitor = KernelCalls.OpenDevice("/dev/dlm-monitor");
        if (!isConfigured)
        {
            ConfigFs.AddLocalComms(context.Self.Value, context.Kernel);
        }

        using ControlLoop loop = new(new ControllerCore(context.Self, address, settings.JoinTimeout), _kernel, context, posix);
        bool hasReleaseRecover = ConfigFs.HasReleaseRecover(context.Self.Value);
        loop.Start(record, _kernel.Survey().Since(before) with { HasReleaseRecover = hasReleaseRecover });
        new Thread(() => Listen(events, clients, loop)) { Name = "dlm uevents", IsBackground = true }.Start();
        Log.Ready(_logger, context.Self.Value, context.Membership.Current.Cluster, address);
        NotifyReady($"node {context.Self.Value} at {address}");

        await loop.Completion.WaitAsync(signal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Close the monitor while events are still read: an unmount whose event is missed would wait for the next controller.
        loop.BeginFinish();
        monitor.Dispose();
        await Task.Delay(s_lastEventWait, CancellationToken.None).ConfigureAwait(false);
        loop.Finish();
        await loop.Completion.WaitAsync(KernelEvents.LeaveTimeout, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (loop.Completion.Exception?.InnerException is { } failure)
        {
            Log.Failed(_logger, failure);
            return Program.ExitFailure;
        }

        Log.Exiting(_logger);
        return 0;
    }

    // The kernel listens at it, and the other kernels know this one by it, for as long as there is a lock space.
    private async Task<KernelAddress> ChooseAddressAsync(
        MembershipClient client, ControllerRecord record, CancellationToken signal)
    {
        if (KernelFiles.HasLockSpaces && KernelAddress.Parse(record.Address) is { All.Count: > 0 } kept)
        {
            return kept;
        }

        if (settings.Address is { All.Count: > 0 } given)
        {
            if (given.Problem is null)
            {
                Task<IPAddress[]> present = LateAddresses.AllAsync(given.All, signal);
                await WithoutHoldingUpBootAsync(present, $"the address {given} (--address)", signal).ConfigureAwait(false);
            }

            return given;
        }

        const string Unknown = "this node's address, which is known once it has joined the cluster, or from --address";
        Task<MembershipSnapshot> known =
            client.SnapshotsAsync(signal).FirstAsync(each => each.Find(each.Self)?.Addresses.Count > 0, signal).AsTask();
        MembershipSnapshot view = await WithoutHoldingUpBootAsync(known, Unknown, signal).ConfigureAwait(false);

        // Each try reads the addresses again: a daemon that is replaying its log may still show former ones.
        Task<IPAddress[]> found = LateAddresses.OfNodeAsync(
            NodeAddresses.Of(view, view.Self).Count(), () => NodeAddresses.LocalAsync(client.Current, signal), signal);
        string own = $"one of {string.Join(", ", view.Find(view.Self)!.Addresses)} to be an address of this machine";
        IPAddress[] local = await WithoutHoldingUpBootAsync(found, own, signal).ConfigureAwait(false);
        IPAddress first = local.FirstOrDefault(IPAddress.Loopback);
        IPAddress[] more = settings.Address.IsSctp ? local : [];
        IEnumerable<IPAddress> fitting = more.Where(each => each.AddressFamily == first.AddressFamily && !each.IsIPv6LinkLocal);
        return new KernelAddress([.. fitting.Prepend(first).Distinct().Take(KernelAddress.MaxCount)], settings.Address.IsSctp);
    }

    // While it waits, the kernel fails each mount at once.
    private async Task<T> WithoutHoldingUpBootAsync<T>(Task<T> awaited, string what, CancellationToken signal)
    {
        if (await Task.WhenAny(awaited, Task.Delay(s_bootWait, signal)).ConfigureAwait(false) != awaited)
        {
            signal.ThrowIfCancellationRequested();
            Log.Waiting(_logger, what);
            NotifyReady($"waiting for {what}");
        }

        return await awaited.ConfigureAwait(false);
    }

    private static void Listen(UeventSocket events, ClientSetup clients, ControlLoop loop)
    {
        try
        {
            while (true)
            {
                Uevent next = events.Receive();
                if (next.ToInput() is { } input)
                {
                    loop.Post(input is Input.Online online
                        ? online with { IsGfs2 = KernelFiles.Gfs2Of(online.Space) != Gfs2State.None }
                        : input);
                }

                clients.Take(next);
            }
        }
        catch (IOException e)
        {
            loop.Fail(e);
        }
    }

    private static SafeFileHandle? TryLock()
    {
        Directory.CreateDirectory(StateFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            return File.OpenHandle(Path.Combine(StateFolder, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException e) when (e.HResult == Libc.EAGAIN)
        {
            return null;
        }
    }

    private void NotifyReady(string status)
    {
        try
        {
            string? address = Environment.GetEnvironmentVariable(ServiceNotifier.AddressVariable);
            using ServiceNotifier? manager = ServiceNotifier.Open(address, sendTimeoutMs: 5000);
            manager?.Notify("READY=1", status);
        }
        catch (SocketException e)
        {
            Log.SetupFailed(_logger, $"can't notify the service manager: {e.Message}");
        }
    }

    private int Refuse(string reason)
    {
        Log.CannotStart(_logger, reason);
        return Program.ExitUsage;
    }
}
