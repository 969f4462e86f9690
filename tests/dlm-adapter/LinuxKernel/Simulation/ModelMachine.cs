using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>One boot of a node: its kernel, what it keeps under /run, and the real core with the real takeover.</summary>
internal sealed class ModelMachine(uint node, KernelChecker checker, ControllerMutation mutation)
{
    public static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(10);

    private ControllerRecord _record = ControllerRecord.Empty;
    private ControllerCore? _core;

    public uint Node => node;

    public KernelModel Kernel { get; } = checker.Boot(node);

    public Incarnation Incarnation { get; set; }

    /// <summary>The cluster has ended its incarnation, and takes no request of it.</summary>
    public bool IsDown { get; set; }

    public bool IsDraining { get; set; }

    public bool HasController => _core is not null;

    public MonotonicTime ControlledSince { get; private set; }

    /// <summary>The controller dies after this many more effects; null if it does not.</summary>
    public int? DiesAfter { get; set; }

    /// <summary>What the controller has asked of the cluster.</summary>
    public Queue<Effect> Requests { get; } = [];

    /// <summary>What its last step has asked about a group that it has left.</summary>
    public Effect.CheckStopped? Question { get; private set; }

    /// <summary>Results and changes: in order for each lock space, but in any order between them.</summary>
    public SortedDictionary<string, Queue<Input>> Inboxes { get; } = new(StringComparer.Ordinal);

    public IEnumerable<Space> Spaces => _core?.Spaces ?? [];

    public override string ToString() => !Kernel.IsOn ? $"n{node} is off" : string.Join(", ", Spaces.Select(space =>
        $"{Kernel.Find(space.Name)} {space.Use} {space.Stage} {space.Generation} of {string.Concat(space.Nodes.Keys)}"));

    public Queue<Input> InboxOf(string space)
    {
        Inboxes.TryAdd(space, []);
        return Inboxes[space];
    }

    public void StartController(MonotonicTime now)
    {
        checker.Check(Takeover.FindForeign(Kernel, _record) is null, $"adoption: n{node} does not know its own lock space");
        if (Kernel.Busy is { } busy)
        {
            checker.Note($"restart in {busy.Caller}");
        }

        if (_record.Spaces.Any(space => space.Use == KernelUse.Answering))
        {
            checker.Note($"restart around a mount's answer, {(Kernel.HidesStacks ? "without" : "with")} stacks");
        }

        _record = Takeover.Prepare(Kernel, _record);
        KernelSurvey before = Kernel.Survey();
        Kernel.OpenMonitor();
        _core = new ControllerCore(new NodeId(node), Kernel.Address, JoinTimeout, mutation);
        ControlledSince = now;
        Carry(_core.Start(now, _record, Kernel.Survey().Since(before)));
    }

    public void KillController()
    {
        (_core, DiesAfter) = (null, null);
        Requests.Clear();
        Inboxes.Clear();
        Kernel.CloseMonitor();
    }

    public void Step(MonotonicTime now, Input? input)
    {
        if (_core is null)
        {
            return;
        }

        if (input is Input.Changed changed)
        {
            Kernel.Handling[changed.Space] = changed.Change switch
            {
                GroupChange.Ready ready => ready.Generation.Value,
                GroupChange.Started started => started.Generation.Value,
                _ => 0,
            };
        }

        Carry(_core.Step(now, input));
    }

    private void Carry(IReadOnlyList<Effect> effects)
    {
        Question = null;
        foreach (Effect effect in effects)
        {
            if (DiesAfter-- == 0)
            {
                checker.Note("death within a step");
                KillController();
                return;
            }

            switch (effect)
            {
                case KernelEffect write:
                    Kernel.Apply(write);
                    break;
                case Effect.Save save:
                    _record = save.Record;
                    break;
                case Effect.CheckPeers check when Kernel.HasReachedPeers(check):
                    Kernel.Events.Enqueue(new Input.PeersReached(check.Space));
                    break;
                case Effect.CheckStopped check:
                    Question = check;
                    break;
                case Effect.ReportHeld held:
                    checker.Held(held.Space, Spaces.Single(space => space.Name == held.Space).HeldFor!.Node);
                    break;
                case Effect.Join or Effect.Adopt or Effect.Acknowledge or Effect.Leave:
                    Requests.Enqueue(effect);
                    break;
            }
        }
    }
}
