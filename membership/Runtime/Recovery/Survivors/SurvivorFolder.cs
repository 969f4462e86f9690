using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Runtime.Links;
using Cluster.Storage;

namespace Cluster.Recovery;

/// <summary>
/// The data folder of a node that survived when the majority is lost for good, and how it becomes that of the only voter of a cluster founded anew. The argument that this gives nothing away
/// stands in <see cref="Refounding"/> and in decision 10.
/// </summary>
public static class SurvivorFolder
{
    private static readonly TimeSpan s_knock = TimeSpan.FromSeconds(1);

    /// <summary>Tells what is in a folder, and changes nothing.</summary>
    /// <exception cref="RecoveryException">It is damaged, or the cluster went on without it.</exception>
    /// <exception cref="DirectoryNotFoundException">There is no such folder.</exception>
    /// <exception cref="FileNotFoundException">It is no data folder, or has no log.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static SurvivorReport Look(string directory)
    {
        directory = Path.GetFullPath(directory);
        (string cluster, NodeId self) = OwnerOf(directory);
        int? holder = Readable(directory, () => WalInspector.Inspect(directory)).InUseBy;
        return Report(directory, cluster, self, holder, Readable(directory, () => WalInspector.Load(directory)));
    }

    /// <summary>The other nodes whose daemons answer at their peer addresses: none of them is gone.</summary>
    /// <returns>Names and addresses.</returns>
    public static async Task<IReadOnlyList<string>> FindRunningAsync(string directory, CancellationToken cancellation)
    {
        (_, NodeId self) = OwnerOf(Path.GetFullPath(directory));
        string?[] found = await Task.WhenAll(
            from node in PeersFile.Read(PeersFile.Of(directory), out _)
            where node.Id != self
            from address in node.Addresses
            select KnockAsync(node.Name, address, cancellation)).ConfigureAwait(false);
        return [.. found.OfType<string>()];
    }

    /// <summary>
    /// Makes the node the only voter. Interrupted, it can be run again; what was there before is kept in a folder beside the log.
    /// </summary>
    /// <param name="directory">The data folder; no daemon may run on it.</param>
    /// <param name="who">Who vouches that the others are off and will not come back with their old data.</param>
    /// <param name="mark">Drawn at random: tells this founding from another one that somebody may begin from another survivor.</param>
    /// <param name="now">The time.</param>
    /// <param name="after">The number of the last founding that ran, when the cluster was founded anew since the folder was in use; otherwise 0.</param>
    /// <param name="allStopped">The operator confirms that nothing of the old cluster runs on any other node.</param>
    /// <returns>What was done, and where the former log is kept.</returns>
    /// <exception cref="RecoveryException">It can't be done; the folder is as it was.</exception>
    /// <exception cref="IOException">The disk failed or is full; the folder is as it was, or run it again.</exception>
    public static SurvivorRecovery Recover(
        string directory, string who, ulong mark, DateTimeOffset now, ulong after = 0, bool allStopped = false)
    {
        directory = Path.GetFullPath(directory);
        (_, NodeId self) = OwnerOf(directory);
        if (!Readable(directory, () => WalInspector.Inspect(directory)).IsSound)
        {
            throw new RecoveryException($"the log is damaged: 'clusterctl wal check {directory}' shows where. Recover another survivor, or restore a backup");
        }

        RecoveredLog recovered = RecoveredLog.Empty;
        using WriteAheadLog log = Readable(
            directory, () => WriteAheadLog.Open(new WriteAheadLogOptions { Directory = DataDirectory.LogOf(directory) }, out recovered));
        (byte[] state, LogIndex last) = StateOf(directory, recovered);
        Founding founding = Founding.In(state);
        if (founding != Founding.First && last == founding.Start)
        {
            throw new RecoveryException($"{directory} is already prepared ({founding}), and no daemon has run on it since: start clusterd");
        }

        ulong number = Foundings.Next(founding, after, steps: 1);
        NodeId[] all = [.. SavedState.Parser.ParseFrom(state).Nodes.Select(node => new NodeId(node.Id))];
        RefoundedState begun = Begin(state, new RefoundingPlan
        {
            Founding = Founding.Of(number, mark).WithInvitation(allStopped),
            Stopped = Array.FindAll(all, node => allStopped && node != self),
            Voters = [self],
            Survivor = self,
            Who = who,
            AtUnixMs = now.ToUnixTimeMilliseconds(),
        });
        string kept = FormerLog.Keep(directory, last);
        LogFolder.BeginWith(log, begun, Terms.FarAbove(recovered.HardState.Term));
        return new SurvivorRecovery(begun.Index.Value, kept, begun.Unproven, number);
    }

    private static RefoundedState Begin(byte[] state, RefoundingPlan plan)
    {
        try
        {
            return Refounding.Begin(state, plan);
        }
        catch (InvalidOperationException e)
        {
            throw new RecoveryException($"{e.Message}. Nothing was changed", e);
        }
    }

    private static (string Cluster, NodeId Node) OwnerOf(string directory)
    {
        if (!Directory.Exists(directory))
        {
            throw new DirectoryNotFoundException($"there is no folder {directory}");
        }

        if (DataDirectory.WhyOvertaken(directory) is { } why)
        {
            throw new RecoveryException($"{directory} must not be used any more: {why}");
        }

        try
        {
            return DataDirectory.OwnerOf(directory)
                ?? throw new FileNotFoundException($"{directory} is not a data folder of clusterd: it has no file 'identity'. Give the folder that 'dataDirectory' in clusterd.yaml names");
        }
        catch (InvalidOperationException e)
        {
            throw new RecoveryException(e.Message, e);
        }
    }

    private static T Readable<T>(string directory, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (LogInUseException e)
        {
            throw new RecoveryException($"a daemon runs on {directory}: stop it first ({e.Message})", e);
        }
        catch (CorruptLogException e)
        {
            throw new RecoveryException($"the log is damaged: {e.Message}. 'clusterctl wal check {directory}' shows more; recover another survivor, or restore a backup", e);
        }
    }

    private static (byte[] State, LogIndex Last) StateOf(string directory, RecoveredLog log)
    {
        try
        {
            return Refounding.StateOf(FoundersFile.Read(directory), log, EngineFile.Read(directory)?.Engine ?? default);
        }
        catch (Exception e) when (e is InvalidOperationException or FeatureLevelException)
        {
            throw new RecoveryException($"the state can't be read from {directory}: {e.Message}", e);
        }
    }

    private static SurvivorReport Report(string directory, string cluster, NodeId self, int? holder, RecoveredLog log)
    {
        (byte[] bytes, LogIndex last) = StateOf(directory, log);
        SavedState state = SavedState.Parser.ParseFrom(bytes);
        return new SurvivorReport
        {
            Directory = directory,
            Cluster = cluster,
            Node = self.Value,
            Name = state.Nodes.FirstOrDefault(node => node.Id == self.Value)?.Name ?? "",
            InUseBy = holder,
            Founding = Founding.In(bytes).Number,
            LastIndex = last.Value,
            LastTerm = (log.Entries.Count > 0 ? log.Entries[^1].Term : log.Snapshot?.Meta.Term ?? default).Value,
            Term = log.HardState.Term.Value,
            CommittedThrough = log.Snapshot?.Meta.Index.Value ?? 0,
            NewestEventAt = state.Events.Count > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(state.Events[^1].AtUnixMs) : null,
            Voters = [.. state.Nodes.Where(node => state.Voters is null ? node.IsFounder : state.Voters.Voters.Contains(node.Id)).Select(node => node.Name)],
            Others = [.. state.Nodes.Where(node => node.Id != self.Value).Select(node => node.Name)],
            LeavesVotersOff = state.FeatureLevel >= FeatureLevels.Tolerance,
            WaitsForAll = state.Settings?.Settings.Quorum is { } quorum && (quorum.WaitForAll || quorum.TwoNode),
        };
    }

    private static async Task<string?> KnockAsync(string name, PeerAddress address, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_knock);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(PeerEndPoint.Of(address), limit.Token).ConfigureAwait(false);
            return $"{name} at {address}";
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    }
}
