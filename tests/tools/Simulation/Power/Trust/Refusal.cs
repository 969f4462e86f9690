using Cluster.Membership;
using Cluster.Simulation.Machines;

namespace Cluster.Simulation.Power;

/// <summary>
/// An attempt that did not begin because a device had not earned its evidence, as an operator sees it in status.
/// </summary>
internal sealed record Refusal(FenceOrder Order, Daemon Executor, DeviceView Device, Incarnation Incarnation, Distrust Distrust);
