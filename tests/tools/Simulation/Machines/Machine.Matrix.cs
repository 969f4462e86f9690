using Cluster.Simulation.Matrix;

namespace Cluster.Simulation.Machines;

/// <content>What a machine has in a cell of the matrix, where faults may outlast a boot.</content>
internal sealed partial class Machine
{
    /// <summary>The service manager of this boot; null in other worlds.</summary>
    public Units? Units { get; private set; }

    /// <summary>What the installed release understands; null for the plan's level.</summary>
    public uint? FeatureLevel { get; set; }

    /// <summary>It does not boot.</summary>
    public bool IsBroken { get; set; }

    public bool IsDaemonBroken { get; set; }

    public bool IsLockdBroken { get; set; }

    public bool IsSupervisorBroken { get; set; }

    /// <summary>The operator keeps its lock server stopped.</summary>
    public bool IsLockdDisabled { get; set; }

    public bool LacksCondition { get; set; }

    /// <summary>The service's resource fails its starts and checks here. It can still be stopped.</summary>
    public bool IsResourceBroken { get; set; }

    /// <summary>How often a start of that resource has succeeded.</summary>
    public int ServiceStarts { get; set; }

    /// <summary>How often its supervisor has ordered a start or a stop.</summary>
    public int ServiceOrders { get; set; }

    public bool HasRunHolder => _processIds > FirstProcessId;

    /// <summary>A fence device has taken its power while it had some.</summary>
    public bool WasSwitchedOff { get; private set; }

    /// <summary>That happened after a drain or a maintenance was committed.</summary>
    public bool WasSwitchedOffDuringWork { get; private set; }

    public bool WasSwitchedOffAsOneOfTwo { get; private set; }

    public bool WentDownUnsupervised { get; set; }
}
