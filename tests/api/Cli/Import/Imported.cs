using Cluster.Api.Cli.Import;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Cli.Import.Translation;
using Cluster.Tests.DevCluster;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Tests;

/// <summary>The result of an import, read back from the YAML that it writes.</summary>
internal sealed class Imported
{
    public Imported(string? corosync = null, string? cib = null, string? pcs = null, string? dlm = null, string? sbd = null)
    {
        static SourceText? Source(string name, string? text) => text is null ? null : new SourceText(name, text);
        Result = Importer.Import(new ImportInput
        {
            Corosync = Source("corosync.conf", corosync),
            Cib = Source("cib.xml", cib),
            Pcs = Source("stonith.txt", pcs),
            Dlm = Source("dlm.conf", dlm),
            Sbd = Source("sbd", sbd),
        });
        Description = YamlFile.Parse(ImportYaml.Description(Result), "cluster.yaml")!;
        Fencing = YamlFile.Parse(ImportYaml.Fencing(Result), "fencing.yaml")!;
    }

    public static string Fixtures { get; } = Path.Combine(RepositoryLayout.Root, "tests/api/Cli/Import/Fixtures");

    public ImportedCluster Result { get; }

    public YamlNode Description { get; }

    public YamlNode Fencing { get; }

    public string Report => ImportReport.Text(Result, "out");

    public IEnumerable<YamlNode> Devices => (YamlSequenceNode)Fencing["devices"];

    /// <summary>The topology, as in <c>n1 1=a 2=b,c; n2 1=d</c>.</summary>
    public string Topology => string.Join(
        "; ",
        (Child(Fencing, "topology") as YamlSequenceNode ?? new YamlSequenceNode())
            .Select(entry => $"{Flat(entry["targets"])} {Flat(entry["levels"])}"));

    public static string Fixture(string name) => File.ReadAllText(Path.Combine(Fixtures, name));

    /// <summary>A corosync.conf with the nodes n1, n2 and so on.</summary>
    public static string Corosync(int nodes = 3, string quorum = "") =>
        "totem {\ncluster_name: prod\n}\nnodelist {\n"
        + string.Concat(Enumerable.Range(1, nodes)
            .Select(id => $"node {{\nname: n{id}\nnodeid: {id}\nring0_addr: 127.0.0.{id}\n}}\n"))
        + $"}}\nquorum {{\n{quorum}\n}}\n";

    /// <summary>Imports pcs commands for three nodes. A line without <c>pcs</c> creates a device.</summary>
    public static Imported Pcs(params string[] lines) => new(Corosync(), pcs: Script(lines));

    public static string Script(params string[] lines) => string.Join(
        '\n', lines.Select(line => line.StartsWith("pcs ", StringComparison.Ordinal) ? line : $"pcs stonith create {line}"));

    public static YamlNode? Child(YamlNode? node, string key) =>
        node is YamlMappingNode map && map.Children.TryGetValue(new YamlScalarNode(key), out YamlNode? child) ? child : null;

    /// <summary>A node on one line: items with commas, entries as <c>key=value</c>; empty if it is missing.</summary>
    public static string Flat(YamlNode? node) => node switch
    {
        YamlScalarNode scalar => scalar.Value!,
        YamlSequenceNode items => string.Join(',', items.Select(Flat)),
        YamlMappingNode map => string.Join(' ', map.Children.Select(entry => $"{Flat(entry.Key)}={Flat(entry.Value)}")),
        _ => "",
    };

    public string Device(string name, string key) => Flat(Child(Devices.Single(device => Flat(device["name"]) == name), key));

    public string Settings(string section) => Flat(Child(Child(Description, "settings"), section));

    public void AssertNote(NoteKind kind, string subject, string reason = "") => Assert.True(
        Result.Notes.All.Any(note => note.Kind == kind && note.Subject.Contains(subject, StringComparison.Ordinal)
            && note.Reason.Contains(reason, StringComparison.Ordinal)),
        Report);
}
