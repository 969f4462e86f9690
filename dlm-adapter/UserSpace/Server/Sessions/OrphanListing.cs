using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Answers <see cref="GetOrphans"/>.</summary>
internal static class OrphanListing
{
    public static void Send(Session session, ulong request)
    {
        OrphanGrant[][] parts = [.. session.Space.Inspector.GetOrphans().Chunk(LockdProtocol.MaxOrphans)];
        for (int part = 0; part < Math.Max(parts.Length, 1); part++)
        {
            Orphans answer = new() { Request = request, IsLast = part >= parts.Length - 1 };
            foreach (OrphanGrant orphan in parts.ElementAtOrDefault(part) ?? [])
            {
                answer.Locks.Add(new Orphan
                {
                    Resource = orphan.Resource.ToString(),
                    Mode = orphan.Mode.ToWire(),
                    Process = orphan.FormerProcess,
                });
            }

            session.Send(new ServerMessage { Orphans = answer });
        }
    }
}
