using System.Globalization;
using System.Text;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Joining;

/// <summary>The configuration of a node that joins: only what is local, and the founders, with which every node begins.</summary>
internal static class ConfigurationText
{
    public static string Of(JoinDocument answer, NodeCertificates certificates, LocalPlaces places, LocalFencing fencing)
    {
        var text = new StringBuilder();
        text.Append("# Written by 'clusterctl join'. Every key is described in clusterd.example.yaml. Settings and fence devices belong to the cluster:\n");
        text.Append("# see 'clusterctl settings show' and 'clusterctl device list'.\n");
        text.Append(CultureInfo.InvariantCulture, $"cluster: {YamlText.Scalar(answer.Cluster)}\n");
        text.Append(CultureInfo.InvariantCulture, $"node: {YamlText.Scalar(answer.Node.Name)}\n");
        text.Append("joined: true\n\n# The initial members, which never change, and this node. The daemon learns the other nodes from the cluster.\nnodes:\n");
        foreach (JoinPeer founder in answer.Founders)
        {
            Add(text, founder.Id, founder.Name, founder.Addresses);
        }

        Add(text, answer.Node.Id, answer.Node.Name, answer.Node.Addresses);
        text.Append(CultureInfo.InvariantCulture, $"\ndataDirectory: {Quoted(places.Data)}\n\n");
        if (answer.Engine != EngineKind.BuiltIn)
        {
            // The default is left out, so that a release without this key can still read the file.
            text.Append(CultureInfo.InvariantCulture, $"consensus:\n  engine: {answer.Engine.Traits().Word}\n\n");
        }

        text.Append(answer.Links == PeerLinks.Plain
            ? "peerTls: plain\n"
            : $"peerTls:\n  ca: {Quoted(certificates.Authority)}\n  certificate: {Quoted(certificates.Certificate)}\n  key: {Quoted(certificates.Key)}\n");
        text.Append(
            CultureInfo.InvariantCulture,
            $"\napi:\n  listen: {Quoted(places.ApiListen)}\n  socket: {Quoted(Path.Combine(places.Run, "api.sock"))}\nmembers:\n  socket: {Quoted(Path.Combine(places.Run, "members.sock"))}\n");
        AddFencing(text, fencing);
        return text.ToString();
    }

    /// <exception cref="CliException">It can't be written.</exception>
    public static void Write(string file, string text)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            using var stream = new FileStream(file, FileMode.CreateNew, FileAccess.Write);
            stream.Write(Encoding.UTF8.GetBytes(text));
            stream.Flush(flushToDisk: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCode.Refused,
                $"The node is admitted, but {file} can't be written: {error.Message} Fix that and run the same command again; repeating it is safe.");
        }
    }

    /// <summary>Only what was said. The rest stands there as a comment, so that nobody has to look for its name.</summary>
    private static void AddFencing(StringBuilder text, LocalFencing fencing)
    {
        text.Append("\n# This machine's own fencing configuration (docs/fencing/devices.md, docs/fencing/watchdog.md).\n");
        text.Append(fencing.PlugIns is null && fencing.Identities.Count == 0 ? "# fencing:\n" : "fencing:\n");
        text.Append(fencing.PlugIns is { } plugIns ? $"  plugIns: {Quoted(plugIns)}\n" : "#  plugIns: /etc/cluster/plugins\n");
        text.Append(fencing.Identities.Count > 0
            ? $"  identities: {List(fencing.Identities)}\n"
            : "#  identities: [...]  # read from the firmware if left out\n");
        text.Append(CultureInfo.InvariantCulture, $"{(fencing.Watchdog is null ? "# watchdog:\n#  device: /dev/watchdog\n" : $"watchdog:\n  device: {Quoted(fencing.Watchdog)}\n")}");
        if (fencing.WatchdogTimeoutSeconds is { } seconds)
        {
            text.Append(CultureInfo.InvariantCulture, $"  timeout: {seconds}s\n");
        }

        text.Append(fencing.PoisonPillDevices.Count > 0
            ? $"poisonPill:\n  devices: {List(fencing.PoisonPillDevices)}\n"
            : "# poisonPill:\n#  devices: [/dev/disk/by-id/...]\n");
    }

    private static string List(IEnumerable<string> texts) => $"[{string.Join(", ", texts.Select(Quoted))}]";

    private static void Add(StringBuilder text, uint id, string name, IReadOnlyList<string> addresses) => text.Append(
        CultureInfo.InvariantCulture, $"  - {{ id: {id}, name: {YamlText.Scalar(name)}, addresses: [{string.Join(", ", addresses.Select(Quoted))}] }}\n");

    /// <summary>A JSON string is a YAML scalar.</summary>
    private static string Quoted(string text) => JsonSerializer.Serialize(text, CliJson.Default.String);
}
