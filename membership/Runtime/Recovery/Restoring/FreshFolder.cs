using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Storage;

namespace Cluster.Recovery;

/// <summary>
/// Makes the data folder of a founder from a backup, for a cluster of which nothing else is left. Equal backups and options make equal states, and the mark of the founding is drawn from them, so
/// that founders which were given different ones refuse each other. Nobody takes part before all founders have said that none does (RaftNode.Founding.cs), so a folder that is made
/// although the cluster lives does no harm.
/// </summary>
public static class FreshFolder
{
    /// <summary>The cluster may have been recovered since the backup was made, each time as a founding of its own: so many are left out.</summary>
    private const ulong FoundingsLeftOut = 4;

    private const string UnfinishedName = "restoring";
    private const string LostAndFound = "lost+found";

    /// <summary>Makes the folder. Interrupted, it can be run again; no daemon starts on what is half made.</summary>
    /// <param name="directory">An empty folder, or none.</param>
    /// <param name="backup">The backup.</param>
    /// <param name="options">How.</param>
    /// <exception cref="RecoveryException">It can't be done.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public static Restoration Make(string directory, Backup backup, RestoreOptions options)
    {
        SavedState state = BackupContents.Parse(backup.State);
        SavedNode self = Find(state, options.Node);
        SavedNode[] founders = Founders(state, options);
        if (!founders.Contains(self))
        {
            throw new RecoveryException(
                $"{self.Name} is not an initial member ({string.Join(", ", founders.Select(node => node.Name))} are): start it with an empty data folder once the cluster runs, or name it in --founders");
        }

        SavedNode[] stopped = [.. options.Stopped.Select(name => Find(state, name)).DistinctBy(node => node.Id).OrderBy(node => node.Id)];
        string cluster = options.Cluster ?? backup.Head.Cluster;
        ulong mark = MarkOf(backup, cluster, founders, stopped, options.Who);
        ulong number = Foundings.Next(Founding.In(backup.State), options.After, FoundingsLeftOut);
        RefoundedState begun = Begin(backup, new RefoundingPlan
        {
            Founding = Founding.Of(number, mark),
            Voters = [.. founders.Select(node => new NodeId(node.Id))],
            Stopped = [.. stopped.Select(node => new NodeId(node.Id))],
            DisablesDevices = cluster != backup.Head.Cluster,
            Who = options.Who,
            AtUnixMs = backup.Head.TakenAt.ToUnixTimeMilliseconds(),
        });

        directory = Path.GetFullPath(directory);
        Prepare(directory);
        using (WriteAheadLog log = WriteAheadLog.Open(new WriteAheadLogOptions { Directory = DataDirectory.LogOf(directory) }, out _))
        {
            LogFolder.BeginWith(log, begun, Term.Zero);
        }

        FoundersFile.Write(directory, founders.Select(node => new ConfiguredNode(new NodeId(node.Id), node.Name) { Addresses = [.. node.Addresses] }));

        EngineFile.Write(directory, options.Engine);

        // Last: without it a daemon refuses the folder.
        DataDirectory.Mark(directory, cluster, new NodeId(self.Id));
        File.Delete(Path.Combine(directory, UnfinishedName));
        DataDirectory.Sync(directory);
        return new Restoration(cluster, self.Id, [.. founders.Select(node => node.Name)], begun.Unproven, mark.ToString("x10", CultureInfo.InvariantCulture), number);
    }

    private static RefoundedState Begin(Backup backup, RefoundingPlan plan)
    {
        try
        {
            return Refounding.Begin(backup.State, plan);
        }
        catch (InvalidOperationException e)
        {
            throw new RecoveryException(e.Message, e);
        }
    }

    private static void Prepare(string directory)
    {
        Directory.CreateDirectory(directory);
        string unfinished = Path.Combine(directory, UnfinishedName);
        if (File.Exists(unfinished) && DataDirectory.OwnerOf(directory) is null)
        {
            // All that is in it was made by an attempt that was interrupted.
            string log = DataDirectory.LogOf(directory);
            if (Directory.Exists(log))
            {
                Directory.Delete(log, recursive: true);
            }
        }
        else if (Directory.EnumerateFileSystemEntries(directory).FirstOrDefault(entry => Path.GetFileName(entry) != LostAndFound) is { } first)
        {
            throw new RecoveryException(
                $"{directory} is not empty: it holds {Path.GetFileName(first)}. If a daemon ran on it, its data may be all that is left: see 'clusterctl recover {directory}' first, then move it away");
        }

        DataDirectory.WriteDurably(unfinished, "'clusterctl restore' began to write this folder and did not finish: run it again\n");
    }

    private static SavedNode Find(SavedState state, string name) => state.Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw new RecoveryException($"the backup has no node {name}; it has {string.Join(", ", state.Nodes.Select(node => node.Name))}");

    private static SavedNode[] Founders(SavedState state, RestoreOptions options)
    {
        IEnumerable<SavedNode> named = options.Founders.Count > 0
            ? options.Founders.Select(name => Find(state, name)).DistinctBy(node => node.Id)
            : state.Nodes.Where(node => state.Voters is null ? node.IsFounder : state.Voters.Voters.Contains(node.Id));
        return [.. named.OrderBy(node => node.Id)];
    }

    private static ulong MarkOf(Backup backup, string cluster, SavedNode[] founders, SavedNode[] stopped, string who)
    {
        string options = string.Join('\n', cluster, Numbers(founders), Numbers(stopped), who);
        byte[] hash = SHA256.HashData([.. backup.Digest.Span, .. Encoding.UTF8.GetBytes(options)]);
        return Founding.Of(0, BinaryPrimitives.ReadUInt64LittleEndian(hash)).WithInvitation(false).Value;
    }

    private static string Numbers(SavedNode[] nodes) => string.Join(',', nodes.Select(node => node.Id.ToString(CultureInfo.InvariantCulture)));
}
