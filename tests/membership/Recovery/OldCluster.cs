using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Storage;
using Google.Protobuf;

namespace Cluster.Recovery.Tests;

/// <summary>Data folders of a cluster of three that has come to an end, with all three up and a member of the group "locks" on each.</summary>
internal sealed class OldCluster : IDisposable
{
    public const string Name = "blue";

    private readonly TemporaryFolder _root = new();
    private readonly List<Command> _commands = [];

    public OldCluster()
    {
        for (uint node = 1; node <= 3; node++)
        {
            _commands.Add(new Command
            {
                AtUnixMs = 1_700_000_000_000,
                NodeJoin = new NodeJoin { Node = node, Name = $"n{node}", Nonce = node, BootId = "b1", FeatureLevel = FeatureLevels.Understood },
            });
        }

        _commands.Add(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Understood } });
        for (uint node = 1; node <= 3; node++)
        {
            _commands.Add(new Command
            {
                GroupJoin = new GroupJoin
                {
                    Group = "locks", Node = node, Incarnation = node, Nonce = 10 + node, RequiredEvidence = Evidence.ConfirmedByHuman, Endpoint = "none", ProcessId = 1,
                },
            });
        }

        _commands.Add(new Command { TokenIssue = new TokenIssue { Id = "t1", SecretSha256 = ByteString.CopyFrom(new byte[32]), ExpiresAtUnixMs = long.MaxValue, Who = "ann" } });
    }

    /// <summary>One more entry of the log.</summary>
    public void Add(Command command) => _commands.Add(command);

    public string Root => _root.Path;

    public ulong LastIndex => (ulong)_commands.Count;

    public static IReadOnlyList<ConfiguredNode> Founders { get; } =
        [.. Enumerable.Range(1, 3).Select(number => new ConfiguredNode(new NodeId((uint)number), $"n{number}") { Addresses = [$"127.0.0.1:{number}"] })];

    /// <summary>The folder of a node that has the first entries of the log.</summary>
    public string Folder(uint node, int? entries = null, ulong term = 3)
    {
        string folder = Path.Combine(Root, $"n{node}");
        Directory.CreateDirectory(folder);
        DataDirectory.Mark(folder, Name, new NodeId(node));
        FoundersFile.Write(folder, Founders);
        using WriteAheadLog log = WriteAheadLog.Open(OptionsOf(folder), out _);
        LogEntry[] all = [.. _commands.Take(entries ?? _commands.Count).Select((command, at) => new LogEntry(new LogIndex((ulong)at + 1), new Term(term), EntryKind.Command, command.ToByteArray()))];
        log.Write([LogWrite.SaveHardState(1, new HardState(new Term(term), new NodeId(2))), LogWrite.Append(2, all)]);
        log.Sync();
        return folder;
    }

    public static WriteAheadLogOptions OptionsOf(string folder) => new() { Directory = DataDirectory.LogOf(folder), SegmentBytes = 64 * 1024 };

    /// <summary>The state that a daemon would begin with.</summary>
    public static SavedState StateIn(string folder) => SavedState.Parser.ParseFrom(Refounding.StateOf(FoundersFile.Read(folder), WalInspector.Load(folder)).State);

    /// <summary>The number of the founding that a daemon would go by.</summary>
    public static ulong FoundingIn(string folder) => Founding.In(Refounding.StateOf(FoundersFile.Read(folder), WalInspector.Load(folder)).State).Number;

    /// <summary>A backup as a daemon gives it.</summary>
    public async Task<string> BackupAsync()
    {
        (byte[] state, LogIndex index) = Refounding.StateOf(Founders, WalInspector.Load(Folder(1)));
        string file = Path.Combine(Root, "blue.backup");
        BackupHead head = new(Name, "n1", DateTimeOffset.FromUnixTimeSeconds(1_800_000_000), index.Value, 0);
        await BackupFile.StoreAsync(file, target => BackupFile.WriteAsync(target, head, state, CancellationToken.None));
        return file;
    }

    public void Dispose() => _root.Dispose();
}
