using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Server.GrpcStatus;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Decides what a client off the node may open.</summary>
/// <param name="evidenceOf">The evidence that a lock space is set to demand; known without joining it.</param>
/// <param name="find">The member of a lock space that is joined.</param>
internal sealed class RemoteAdmission(Func<string, Evidence> evidenceOf, Func<string, LockSpaceHost?> find)
{
    /// <summary>Checks a call's first message, before lockd does anything for it.</summary>
    /// <exception cref="RpcException">It is refused.</exception>
    public void CheckGreeting(ClientMessage first)
    {
        // All remote clients count as one process, so anything that names a session could name another client's.
        if (first.Hello is not { } hello || hello.Resume is not null)
        {
            throw Error(StatusCode.PermissionDenied, "a client off the node can only open a new session; begin with Hello");
        }

        hello.CanResume = false; // It learns that from its Welcome.
        (hello.HeirStart, hello.Key) = (0, 0); // Its process is lockd.
        CheckEvidence(hello.Space, evidenceOf(hello.Space));
    }

    /// <summary>Checks the session that was opened, before the client learns of it.</summary>
    /// <returns>Its member.</returns>
    /// <exception cref="RpcException">It is refused.</exception>
    public LockSpaceHost CheckSession(string space, Welcome welcome)
    {
        if (find(space) is not { } host || host.Id.Value != welcome.Member)
        {
            throw Error(StatusCode.Unavailable, $"lockd has left lock space '{space}'; try again");
        }

        CheckEvidence(space, host.RequiredEvidence);
        return welcome.HolderScope != 0 ? host : throw Error(
            StatusCode.FailedPrecondition,
            "this node's clusterd would not wait for the lease of a client off the node; upgrade it, or use another node");
    }

    private static void CheckEvidence(string space, Evidence required)
    {
        if (required > Evidence.LeaseExpired)
        {
            throw Error(
                StatusCode.PermissionDenied,
                $"lock space '{space}' demands fencing, and a client off the node can't be "
                    + "fenced; use a lock space whose evidence is lease-expired, or run the client on a node");
        }
    }
}
