using Cluster.Membership.Protocol;
using Kind = Cluster.Membership.Protocol.ClusterEvent.KindOneofCase;

namespace Cluster.Membership;

/// <summary>Turns the notes of an accepted command into events, so that a change and its record commit together.</summary>
internal static class CommandNotes
{
    public static void Emit(Command command, IEnumerable<ClusterEvent> emitted, StateContext context, ServiceTable services)
    {
        // A new operation names its requester. Only a request that joins an existing one needs its note.
        if (context.FeatureLevel < FeatureLevels.Notes
            || (command.FenceOpen is not null && emitted.Any(each => each.FenceOpened is not null)))
        {
            return;
        }

        foreach (ClusterEvent note in command.Notes.Where(IsNote))
        {
            if ((note.ServiceStarted ?? note.ServiceStopped) is { } run && services.Find(run.Name) is { } service)
            {
                if (note.ServiceStarted is not null && service.LastNode.Length > 0 && service.LastNode != run.Node)
                {
                    context.Emit(new ClusterEvent
                    {
                        ServiceMoved = new() { Name = run.Name, Node = run.Node, FormerNode = service.LastNode },
                    });
                }

                // A node that releases a service need not have got it to run.
                if (note.ServiceStarted is not null || service.LastNode.Length == 0)
                {
                    service.LastNode = run.Node;
                }
            }

            context.Emit(note.Clone());
        }
    }

    /// <summary>Subscribers act on the other kinds, so only the state's rules may emit those.</summary>
    private static bool IsNote(ClusterEvent note) => note.KindCase is Kind.ServiceChanged or Kind.ServiceStarted
        or Kind.ServiceStopped or Kind.ServiceFailed or Kind.TokenChanged or Kind.ActionTaken;
}
