using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Brings paths, unfencing and readiness up to date after an accepted command.</summary>
internal sealed class FencingUpkeep(StateContext context, NodeTable nodes, DeviceRegistry devices, UnfencingRules unfencing)
{
    public void Follow(Command command)
    {
        switch (command.KindCase)
        {
            case Command.KindOneofCase.NodeJoin or Command.KindOneofCase.NodeDown or Command.KindOneofCase.NodeLeave:
                devices.DropPathsOfTheDead();
                break;
            case Command.KindOneofCase.NodeRemove:
                devices.DropPathsOfTheRemoved();
                break;
            case Command.KindOneofCase.NodeAdd or Command.KindOneofCase.NodeConfigure:
                devices.Topology.Forget();
                break;
            case Command.KindOneofCase.DeviceConfigure or Command.KindOneofCase.DeviceRemove
                or Command.KindOneofCase.TopologyConfigure:
                break;
            case Command.KindOneofCase.FeatureRaise when context.HasTrust:
                break;
            case Command.KindOneofCase.PathReport:
                if (devices.Topology.HasListedTargets)
                {
                    unfencing.Require();
                }

                devices.Readiness.Renew(NamedIn(command.PathReport));
                return;
            default:
                return;
        }

        unfencing.EndNeedless();
        unfencing.Require();
        devices.Readiness.Renew(nodes.All);
    }

    private List<NodeRecord> NamedIn(PathReport report)
    {
        SortedSet<string> names = new(report.Paths.Select(path => path.Target), StringComparer.Ordinal);
        return [.. nodes.All.Where(node => names.Contains(node.Name))];
    }
}
