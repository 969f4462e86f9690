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
            case Command.KindOneofCase.NodeAdd:
                devices.Topology.Forget(command.NodeAdd.Name);
                break;
            case Command.KindOneofCase.NodeConfigure:
                devices.Topology.Forget(nodes[new(command.NodeConfigure.Node)].Name);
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

                devices.Readiness.Renew(nodes.Named(command.PathReport.Paths.Select(path => path.Target)));
                return;
            default:
                return;
        }

        // Other commands can end an incarnation too, and the targets of its reports must not be left out.
        if (context.FeatureLevel >= FeatureLevels.Tolerance && command is { NodeJoin: null, NodeDown: null, NodeLeave: null })
        {
            devices.DropPathsOfTheDead();
        }

        unfencing.EndNeedless();
        unfencing.Require();
        devices.Readiness.RenewStale();
    }
}
