using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>
/// Runs the core on a thread of its own, and carries its effects out. Writes to the kernel block that thread; requests to the
/// cluster do not. After a failure it does nothing more: the process must exit, so that the kernel stops its lock spaces.
/// </summary>
internal sealed class ControlLoop(ControllerCore core, IKernel kernel, DaemonContext context, ISpaceCompanion? companion)
    : IDisposable
{
    private static readonly TimeSpan s_busyTick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_reportInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = context.Loggers.CreateLogger(Log.Category);
    private readonly RecordFile _record = new(context.StateFolder);
    private readonly BlockingCollection<Input?> _inputs = [];
    private readonly Dictionary<string, SpaceShell> _shells = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Thread? _thread;
    private volatile bool _isStopping;
    private volatile bool _isFinishing;

    /// <summary>Ends after <see cref="Finish"/>, or with the failure.</summary>
    public Task Completion => _ended.Task;

    /// <summary>Takes over what the kernel has. Post its events only after this.</summary>
    public void Start(ControllerRecord record, KernelSurvey found)
    {
        Carry(core.Start(BootTime.Now, record, found));
        Watch(FindMembersAsync());
        _thread = new Thread(Run) { Name = "dlm control", IsBackground = true };
        _thread.Start();
    }

    public void Post(Input input) => _inputs.Add(input);

    /// <summary>From here on events are answered at once, and no lock space is started.</summary>
    public void BeginFinish() => _isStopping = true;

    /// <summary>Ends the loop when the members of released lock spaces have left.</summary>
    public void Finish()
    {
        (_isStopping, _isFinishing) = (true, true);
        _inputs.Add(null);
    }

    public void Fail(Exception failure)
    {
        if (!_stop.IsCancellationRequested)
        {
            _ended.TrySetException(failure);
        }
    }

    /// <summary>Stops at once and leaves no group, like the end of the process.</summary>
    public void Dispose()
    {
        _ended.TrySetResult();
        _stop.Cancel();
        _inputs.Add(null);
        _thread?.Join(TimeSpan.FromSeconds(3)); // It may be blocked in the kernel.
    }

    private void Run()
    {
        MonotonicTime reportAt = MonotonicTime.DistantPast;
        try
        {
            while (true)
            {
                bool isBusy = core.Spaces.Any(space => space.Use is KernelUse.Joining or KernelUse.Releasing);
                _inputs.TryTake(out Input? input, isBusy ? s_busyTick : s_reportInterval / 2);
                if (_ended.Task.IsCompleted)
                {
                    return;
                }

                core.IsStopping = _isStopping;
                Step(input);
                if (BootTime.Now >= reportAt)
                {
                    reportAt = BootTime.Now + (s_reportInterval * 0.9);
                    Report();
                    FindLingering();
                }

                if (core.IsStopping && _isFinishing && core.IsSettled && _inputs.Count == 0)
                {
                    _ended.TrySetResult();
                }
            }
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    private void Report()
    {
        Dictionary<string, bool> cuts = []; // All lock spaces share the kernel's connections.
        foreach ((string name, SpaceShell shell) in _shells)
        {
            Space? space = core.Spaces.FirstOrDefault(each => each.Name == name);
            MemberReport report = SpaceShell.ReportOf(space, shell.Companion.FindUnreachable(), IsCutFrom);
            shell.Link.Report(shell.KernelLinks.AddTo(report, space, IsCutFrom, BootTime.Now));
        }

        bool IsCutFrom(string peer) => cuts.TryGetValue(peer, out bool isCut) ? isCut : cuts[peer] = kernel.IsCutFrom(peer);
    }

    private void FindLingering()
    {
        if (core.MayLinger(BootTime.Now) && kernel.FindLingering() is { } wait)
        {
            NodeSnapshot? peer = context.Membership.Current.Nodes
                .FirstOrDefault(node => node.Id.Value == wait.Node && node.State == Membership.NodeLifeState.Up);
            Post(wait with { Incarnation = peer?.Incarnation.Value });
        }
    }

    private void Step(Input? input)
    {
        Space? space = input is null ? null : core.Spaces.FirstOrDefault(each => each.Name == input.Space);
        bool isFollowed = space?.Stage == GroupStage.In;
        if (input is not null && (input is not Input.Refused refused || refused.Reason != space?.Refusal))
        {
            Log.Received(_logger, input);
        }

        Carry(core.Step(BootTime.Now, input));
        if (isFollowed && input is Input.Changed changed)
        {
            ShellOf(changed.Space).Companion.Changed(space!.Member, changed.Change);
        }
    }

    private void Carry(IReadOnlyList<Effect> effects)
    {
        foreach (Effect effect in effects)
        {
            Carry(effect);
        }

        foreach (Space space in core.Spaces)
        {
            _shells.GetValueOrDefault(space.Name)?.Publish(space);
        }
    }

    private void Carry(Effect effect)
    {
        switch (effect)
        {
            case KernelEffect write:
                Log.Write(_logger, write is KernelEffect.Answer { Error: not 0 } ? LogLevel.Error : LogLevel.Information, write);
                kernel.Apply(write);
                break;
            case Effect.Save save:
                _record.Save(save.Record);
                break;
            case Effect.CheckPeers check when kernel.HasReachedPeers(check):
                Post(new Input.PeersReached(check.Space));
                break;
            case Effect.CheckStopped check
                when check.IsMetBy(context.Membership.Current.Find(GroupJoinOptions.KernelGroupName(check.Space))):
                Post(new Input.PeersStopped(check.Space));
                break;
            case Effect.ReportHeld held:
                Log.Held(_logger, held.Space, held.WaitsFor);
                break;
            case Effect.Join join:
                SpaceShell joining = ShellOf(join.Space);
                Request(joining.Link.FollowAsync(joining.Companion.OpenAsync(isAdopted: false), adopts: false));
                break;
            case Effect.Adopt adopt:
                SpaceShell adopted = ShellOf(adopt.Space);
                Task<GroupJoinOptions> options =
                    adopt.IsInUse ? adopted.Companion.OpenAsync(isAdopted: true) : adopted.Companion.DrainAsync();
                Request(adopted.Link.FollowAsync(options, adopts: true));
                break;
            case Effect.Acknowledge acknowledge:
                Watch(ShellOf(acknowledge.Space).Link.AcknowledgeAsync(acknowledge.Generation));
                break;
            case Effect.Close close:
                ShellOf(close.Space).Companion.Close();
                break;
            case Effect.Leave leave:
                SpaceShell leaving = ShellOf(leave.Space);
                Request(leaving.Link.LeaveAsync(leaving.Companion.DrainAsync(), leave.LeaveValue));
                break;
            case Effect.Forget forget:
                _shells.Remove(forget.Space);
                break;
        }
    }

    private SpaceShell ShellOf(string name)
    {
        if (!_shells.TryGetValue(name, out SpaceShell? shell))
        {
            GroupLink link = new(name, context.Membership, Post, _logger, _stop.Token);
            _shells.Add(name, shell = new SpaceShell(name, context, companion, link, Fail));
        }

        return shell;
    }

    // A refusal does not say whether a member remains, and one that nothing adopts gets the node fenced.
    private void Request(Task<bool> request)
    {
        Watch(CheckAsync());

        async Task CheckAsync()
        {
            if (!await request.ConfigureAwait(false))
            {
                await FindMembersAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task FindMembersAsync()
    {
        try
        {
            foreach (KernelGroup group in await context.Membership.ListKernelGroupsAsync(_stop.Token).ConfigureAwait(false))
            {
                if (group.Group == GroupJoinOptions.KernelGroupName(group.LockSpace))
                {
                    Post(new Input.MemberFound(group.LockSpace));
                }
            }
        }
        catch (MembershipException e)
        {
            Log.SetupFailed(_logger, $"can't list this node's lock spaces: {e.Message}");
        }
    }

    private void Watch(Task task) => task.ContinueWith(
        failed => Fail(failed.Exception!.InnerException!),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);
}
