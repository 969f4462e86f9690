using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Cli.Setup;

/// <summary>The member on this machine, whose files are the model for a new node's.</summary>
internal sealed class ModelNode
{
    private const int MaxLength = 1024 * 1024;

    private readonly string _path;

    /// <exception cref="CliException">This machine is no member, or its cluster has no CA.</exception>
    public ModelNode(NodePlaces places)
    {
        (Places, _path) = (places, Path.Combine(places.Configuration, Share.Configuration));
        YamlMap root = File.Exists(_path) ? Read() : throw new CliException(
            ExitCode.Refused, $"{_path} is missing or can't be read. Name a member with --ssh root@HOST, or run as root on one.");
        Name = root.Text("node") ?? "";
        ApiSocket = root.Map("api").FullPath("socket", places.Configuration) ?? places.ApiSocket;
        Authority = root.Map("peerTls").FullPath("ca", places.Configuration) ?? throw new CliException(
            ExitCode.Refused, "A share needs a cluster with TLS, but this one has 'peerTls: plain'. Use 'clusterctl join'.");
    }

    public NodePlaces Places { get; }

    public string Name { get; }

    public string ApiSocket { get; }

    /// <summary>The file with the CAs that it trusts.</summary>
    public string Authority { get; }

    public string LockdOptions => Path.Combine(Places.Configuration, Share.LockdOptions) is var path && File.Exists(path)
        ? PrivateFiles.Read(path, MaxLength)
        : "";

    public bool RunsKernelLocks =>
        new FileInfo(Path.Combine(Places.Units, $"multi-user.target.wants/{Services.KernelUnit}.service")).LinkTarget is not null;

    /// <summary>A copy of its clusterd.yaml.</summary>
    public YamlMap Read() => new(YamlFile.Read(_path), "", new ConfigErrors(_path));

    /// <summary>What <c>systemctl edit</c> has added to a unit, by file name.</summary>
    public Dictionary<string, string> DropIns(string unit) => Directory.Exists(Places.DropIns(unit))
        ? Directory.GetFiles(Places.DropIns(unit), "*.conf").Order(StringComparer.Ordinal)
            .ToDictionary(path => Path.GetFileName(path), path => PrivateFiles.Read(path, MaxLength))
        : [];
}
