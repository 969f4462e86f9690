using Cluster.Consensus;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Fleet;

namespace Cluster.Simulation.Machines;

/// <content>What the machine is to the cluster: a node, one that comes or goes, or nothing.</content>
internal sealed partial class Machine
{
    private readonly SortedDictionary<uint, LogModel> _lostLogs = [];
    private LogModel? _replacedLog;

    /// <summary>As which node it takes part; the last one when it takes part no more.</summary>
    public NodeId Id { get; private set; }

    public MachineDuty Duty { get; private set; }

    /// <summary>It has an empty disk and is to be added, as a node with a number of its own.</summary>
    public bool AwaitsNumber { get; private set; } = true;

    /// <summary>Its disk was replaced by an empty one, and its number still has the vote of its former life.</summary>
    public bool IsWiped { get; private set; }

    /// <summary>It votes and holds nothing.</summary>
    public bool IsArbiter { get; private set; }

    /// <summary>What its vote is to count.</summary>
    public uint Votes { get; private set; } = 1;

    /// <summary>The token with which it is added; empty for none.</summary>
    public string Token { get; set; } = "";

    /// <summary>Counts its empty disks.</summary>
    public int Installation { get; private set; }

    /// <summary>Since when its daemon waits, after its farewell, for others to take the vote from it.</summary>
    public long? LeftSince { get; set; }

    /// <summary>Where others reach its daemon.</summary>
    public string Address => $"{Name}:7400";

    protected override bool MayBoot => !IsBroken && !AwaitsNumber && Duty != MachineDuty.Spare;

    /// <summary>What is on the disk of a node that this machine is or was, or what was when it was lost.</summary>
    public LogModel LogOf(NodeId id) => IsWiped && id == Id ? _replacedLog!
        : id == Id && !_lostLogs.ContainsKey(id.Value) ? Disk.SyncedLog : _lostLogs[id.Value];

    /// <summary>The operators want this machine as a node.</summary>
    public void Admit(bool isArbiter, string token)
    {
        if (Duty == MachineDuty.Spare)
        {
            Duty = MachineDuty.Serves;
            IsArbiter = isArbiter;
            Token = token;
            Votes = Random.Chance(0.2) ? 2u : 1u;
            _world.Trace.Line(Number, $"is to be added{(isArbiter ? " as an arbiter" : "")}{(token.Length > 0 ? $" with {token}" : "")}");
        }
    }

    /// <summary>It has been added, or is a founder.</summary>
    public void BecomeNode(NodeId id)
    {
        _world.Trace.Line(Number, $"is node {id} from now on");
        Id = id;
        Duty = MachineDuty.Serves;
        AwaitsNumber = false;
    }

    /// <summary>The operators want the node to leave for good.</summary>
    public void Depart()
    {
        if (Duty == MachineDuty.Serves && !AwaitsNumber)
        {
            _world.Trace.Line(Number, $"is to leave for good");
            Duty = MachineDuty.Departs;
            LeftSince = null;
        }
    }

    /// <summary>The node was removed from the list. Its machine becomes a spare, perhaps after it has run on for a while as if nothing had happened.</summary>
    public void Retire(bool haunts, long restartAfter)
    {
        PowerOff("it was removed");
        Duty = haunts ? MachineDuty.Haunts : MachineDuty.Spare;
        _world.FleetChanged();
        if (!haunts)
        {
            Wipe();
            return;
        }

        _world.After(restartAfter, () => PowerOn("by mistake: it was removed"));
        _world.After(2 * restartAfter, () =>
        {
            PowerOff("an operator noticed");
            Duty = MachineDuty.Spare;
            Wipe();
        });
    }

    /// <summary>The disk is lost with all that was on it. The machine stays off until it is added as a new node.</summary>
    public void LoseDisk()
    {
        _world.Trace.Line(Number, $"the disk is lost");
        PowerOff("disk lost");
        Wipe();
    }

    /// <summary>An empty disk takes the place of the old one, and the machine goes on as the node it was.</summary>
    /// <param name="isVoter">Whether it has a vote.</param>
    /// <param name="after">When it is switched on again.</param>
    public void ReplaceDisk(bool isVoter, long after)
    {
        _world.Trace.Line(Number, $"the disk is replaced by an empty one");
        PowerOff("disk replaced");
        _replacedLog = Disk.SyncedLog;
        IsWiped = isVoter;
        Disk.Replace();
        Timing = null;
        _world.After(after, () => PowerOn("with an empty disk, as the node it was"));
    }

    /// <summary>It is committed that this node has no vote: nobody counts on its former life any more.</summary>
    public void LoseVote() => IsWiped = false;

    private void Wipe()
    {
        _lostLogs.TryAdd(Id.Value, LogOf(Id));
        IsWiped = false;
        Disk.Replace();
        Timing = null;
        AwaitsNumber = true;
        Installation++;
        IsArbiter &= Duty == MachineDuty.Serves;
        _world.FleetChanged();
    }
}
