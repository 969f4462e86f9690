using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Fleet;

/// <summary>
/// The people and scripts that keep the list of nodes as it is meant to be: again and again they look at the cluster through one of its daemons, whose
/// view may be old, and take the next step for each machine. Any answer may get lost with the daemon that was asked; then they ask again.
/// </summary>
internal sealed class FleetOperator(World world)
{
    private const string Who = "operator";
    private static readonly long s_patience = SimTime.Seconds(4);
    private readonly RandomStream _random = world.Stream("fleet");
    private readonly SortedDictionary<uint, Machine> _machines = [];

    // A request to remove a node can take effect long after it was made, so no machine is given such a number.
    private readonly SortedSet<NodeId> _givenUp = [];
    private int _tokens;

    /// <summary>The names of join tokens that are good for something, as far as the operators know.</summary>
    public List<string> Tokens { get; } = [];

    /// <summary>The machine that has, or had, a node number.</summary>
    public Machine? MachineOf(uint node) => _machines.GetValueOrDefault(node);

    /// <summary>A machine is a node from now on.</summary>
    public void Assign(Machine machine, NodeId id)
    {
        _machines[id.Value] = machine;
        machine.BecomeNode(id);
        world.FleetChanged();
    }

    public void Start()
    {
        FleetPlan plan = world.Plan.Fleet;
        Machine[] spares = [.. world.Machines.Where(machine => machine.Duty == MachineDuty.Spare)];
        for (int i = 0; i < plan.AddedAtOnce; i++)
        {
            Machine machine = spares[i];
            bool isArbiter = i == 0 && plan.HasArbiter;
            world.After(SimTime.Seconds(1) + _random.LogMs(10, 4_000), () => machine.Admit(isArbiter, token: ""));
        }

        Look();
    }

    /// <summary>Issues a join token that is good for so many nodes.</summary>
    public void Issue(int uses)
    {
        string token = $"token-{++_tokens}";
        byte[] hash = new byte[32];
        hash[0] = (byte)_tokens;
        long expires = Daemon.WallClockMs(world.Now) + _random.Below(15_000);
        Ask(
            new Command
            {
                RequiredLevel = FeatureLevels.Membership,
                TokenIssue = new TokenIssue { Id = token, SecretSha256 = Google.Protobuf.ByteString.CopyFrom(hash), ExpiresAtUnixMs = expires, Uses = (uint)uses, Who = Who },
            },
            outcome =>
            {
                if (outcome.Accepted)
                {
                    Tokens.Add(token);
                }
            });
    }

    /// <summary>Hands a command to any daemon that runs.</summary>
    public void Ask(Command command, Action<CommandOutcome> answered)
    {
        if (AnyDaemon() is Daemon daemon)
        {
            daemon.Submit(command, answered);
        }
    }

    private Daemon? AnyDaemon()
    {
        Machine machine = world.Healing && Faults.Victim.Leader(world) is { } leader ? leader : _random.Pick(world.Members);
        return machine.Daemon is { Paused: false } daemon ? daemon : null;
    }

    private void Look() => world.After(_random.Ms(100, world.Plan.Class == SeedClass.Many ? 200 : 500), () =>
    {
        if (AnyDaemon() is Daemon daemon && daemon.Core.State.FeatureLevel >= FeatureLevels.Membership && IsToBeTrusted(daemon))
        {
            foreach (Machine machine in world.Machines)
            {
                Look(machine, daemon.Core.State);
            }

            if (world.Healing)
            {
                Decide(daemon);
            }
        }

        Look();
    });

    /// <summary>
    /// When all else is over nobody switches a machine off on the strength of an old view: it may have become a voter since, without which there is never a leader again that
    /// could say so. Until then that happens, as people do it.
    /// </summary>
    private bool IsToBeTrusted(Daemon daemon) => !world.Healing || daemon.Core.Log.Status is { IsLeader: true, BarrierCommitted: true };

    private void Look(Machine machine, ClusterState seen)
    {
        switch (machine.Duty)
        {
            case MachineDuty.Serves when machine.AwaitsNumber:
                Admit(machine, seen);
                break;
            case MachineDuty.Serves when world.Healing:
                SetRight(machine, seen);
                break;
            case MachineDuty.Departs:
                Dismiss(machine, seen);
                break;
            case MachineDuty.Spare or MachineDuty.Haunts when seen.FindNode(machine.Name) is { State: NodeLifeState.Absent } forgotten:
                // It was asked for twice, and the second request came late.
                Remove(forgotten.Id);
                break;
            default:
                break;
        }
    }

    /// <summary>What the settings leave to an operator is decided when all else is over: who is not heard of is to be fenced.</summary>
    private void Decide(Daemon daemon)
    {
        ClusterSettings settings = daemon.Core.Settings;
        if (settings.Quorum.VotersWanted < 3)
        {
            // Two voters can't have each other fenced: others are there to vote.
            SettingsChange change = new()
            {
                BasedOn = daemon.Core.State.Settings.Version,
                Settings = (settings with { Quorum = settings.Quorum with { VotersWanted = 3 } }).ToSettings(),
                Who = Who,
            };
            Ask(new Command { RequiredLevel = FeatureLevels.Membership, SettingsChange = change }, static _ => { });
        }

        // Whoever has lost its disk does not come back as the node that is waited for; nor does one that was switched off to be removed, by an old view of it.
        List<string> given = [.. daemon.Core.MissingNodes.Where(name => world.Machines.Any(machine => machine.Name == name && IsGivenUp(machine)))];
        if (given.Count > 0 && _random.Chance(0.5))
        {
            daemon.Submit(daemon.Core.AssembleByOperator(Who), static _ => { });
        }

        foreach (string name in daemon.Core.NodesLeftToAnOperator.Concat(given))
        {
            uint node = world.Machines.First(machine => machine.Name == name).Id.Value;
            daemon.Submit(
                new Command { FenceOpen = new FenceOpen { Node = node, Kind = FenceKind.Reboot, Reason = "no node has heard it", Requester = Who } },
                outcome => world.Trace.Line(0, $"having {name} fenced, which was left to an operator: {outcome.Code} {outcome.Detail}"));
        }
    }

    private static bool IsGivenUp(Machine machine) => machine.AwaitsNumber || machine is { Duty: MachineDuty.Departs, IsOn: false };

    /// <summary>A machine without a number: what its name stood for before goes first.</summary>
    private void Admit(Machine machine, ClusterState seen)
    {
        if (seen.FindNode(machine.Name) is { } known && known.Id == machine.Id)
        {
            if (known is { State: NodeLifeState.Down or NodeLifeState.Fenced, IsMaintained: true })
            {
                Configure(known.Id, change => change.Maintenance = false);
            }
            else if (known.State is not (NodeLifeState.Up or NodeLifeState.Down))
            {
                Remove(known.Id);
            }

            return;
        }

        if (seen.FindNode(machine.Name) is { State: NodeLifeState.Absent } stale
            && (stale.IsArbiter != machine.IsArbiter || _givenUp.Contains(stale.Id)))
        {
            // A late request from the machine's former installation has added it.
            Remove(stale.Id);
            return;
        }

        NodeAdd add = new()
        {
            Name = machine.Name,
            IsArbiter = machine.IsArbiter,
            Votes = machine.Votes,
            Token = world.Healing ? "" : machine.Token,
            Who = machine.Token.Length > 0 && !world.Healing ? "" : Who,
        };
        add.Addresses.Add(machine.Address);
        int installation = machine.Installation;
        Ask(new Command { RequiredLevel = FeatureLevels.Membership, NodeAdd = add }, outcome =>
        {
            world.Trace.Line(machine.Number, $"adding {machine.Name}: {outcome.Code} {outcome.Id} {outcome.Detail}");
            NodeId id = new((uint)outcome.Id);
            bool isWanted = machine is { AwaitsNumber: true, Duty: MachineDuty.Serves } && machine.Installation == installation;
            if (outcome.Accepted && isWanted && !_givenUp.Contains(id))
            {
                Assign(machine, id);
                world.After(_random.LogMs(20, 2_000), () => machine.PowerOn("as a new node"));
            }
            else if (!outcome.Accepted)
            {
                // The token may be used up.
                machine.Token = "";
            }
        });
    }

    /// <summary>
    /// The faults are over: what was drained or maintained is needed again. And no vote counts so much that without it there is no majority: such a node can't be
    /// fenced while its daemon lives, and can't join while it is not fenced.
    /// </summary>
    private void SetRight(Machine machine, ClusterState seen)
    {
        if (seen.FindNode(machine.Id) is { } node && (node.IsDraining || node.IsMaintained || node.Votes > 1))
        {
            Configure(machine.Id, change =>
            {
                change.Draining = false;
                change.Maintenance = false;
                change.Votes = 1;
            });
        }
    }

    /// <summary>One step more on a machine's way out.</summary>
    private void Dismiss(Machine machine, ClusterState seen)
    {
        if (seen.IsRemoved(machine.Id))
        {
            if (machine.IsOn && seen.Configuration.IsVoter(machine.Id))
            {
                // Its vote is taken from it next, for which it may be needed.
                return;
            }

            machine.Retire(haunts: !world.Healing && _random.Chance(0.4), _random.LogMs(500, 5_000));
            return;
        }

        if (seen.FindNode(machine.Id) is not { } node)
        {
            return;
        }

        if (world.Healing && node.Votes > 1)
        {
            Configure(machine.Id, change => change.Votes = 1);
        }

        switch (node.State)
        {
            case NodeLifeState.Left when machine.IsOn && !node.IsDraining && seen.Configuration.IsVoter(machine.Id):
            case NodeLifeState.Up or NodeLifeState.Down when !node.IsDraining:
            case NodeLifeState.Up or NodeLifeState.Down or NodeLifeState.Fenced when node.IsMaintained:
                // While it is in maintenance it stays unproven, whatever a group demands. And another operator's request, which may have been under way for long, can take the draining
                // back at any time, after the farewell too: then nobody takes the vote from a daemon that runs on.
                Configure(machine.Id, change =>
                {
                    change.Draining = true;
                    change.Maintenance = false;
                });
                break;
            case NodeLifeState.Up when machine.Daemon is { Paused: false } daemon && daemon.Core.Incarnation == node.Incarnation:
                if (machine.Holders.All(holder => !holder.MemberKnown && !holder.JoinPending))
                {
                    daemon.Submit(
                        new Command { NodeLeave = new NodeLeave { Node = machine.Id.Value, Incarnation = node.Incarnation.Value } },
                        outcome => world.Trace.Line(machine.Number, $"leaving for good: {outcome.Code} {outcome.Detail}"));
                }

                break;
            case NodeLifeState.Left when machine.IsOn && !seen.Configuration.IsVoter(machine.Id):
                machine.PowerOff("it has left");
                break;
            case NodeLifeState.Left when machine.IsOn:
                // Who is needed for the majority stays on; for others nobody waits for ever.
                machine.LeftSince ??= world.Now;
                if (world.Now - machine.LeftSince > s_patience && !IsNeeded(machine, seen)
                    && (!world.Healing || machine.Daemon is not { Core.MayEnd: false }))
                {
                    machine.PowerOff("it has left, and its vote is not taken away");
                }

                break;
            case NodeLifeState.Fenced or NodeLifeState.Absent when machine.IsOn && !machine.AwaitsNumber && IsNeeded(machine, seen):
                // It has booted again since it was fenced, or is a founder, and votes before it joins. Its vote can be given to another only while it is there: it joins, and leaves in order.
                break;
            case NodeLifeState.Left or NodeLifeState.Absent or NodeLifeState.Fenced:
                machine.PowerOff("it is to be removed");
                Remove(machine.Id);
                break;
            default:
                break;
        }
    }


    /// <summary>Whether those that are up, as far as is seen, have no majority of the votes without a machine.</summary>
    private static bool IsNeeded(Machine machine, ClusterState seen) =>
        !seen.Configuration.IsDecidedBy(voter => voter != machine.Id && seen.FindNode(voter) is { State: NodeLifeState.Up });

    private void Configure(NodeId id, Action<NodeConfigure> set)
    {
        NodeConfigure change = new() { Node = id.Value, Who = Who };
        set(change);
        Ask(new Command { RequiredLevel = FeatureLevels.Membership, NodeConfigure = change }, static _ => { });
    }

    private void Remove(NodeId id)
    {
        _givenUp.Add(id);
        Ask(
            new Command { RequiredLevel = FeatureLevels.Membership, NodeRemove = new NodeRemove { Node = id.Value, Who = Who } },
            outcome => world.Trace.Line(0, $"removing node {id}: {outcome.Code} {outcome.Detail}"));
    }
}
