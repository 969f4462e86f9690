using System.Text.Json.Nodes;
using Cluster.Api.Cli.Import.Translation;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Import;

/// <summary>What an import prints. It holds no parameter's value.</summary>
internal static class ImportReport
{
    public static string Text(ImportedCluster cluster, string folder)
    {
        string[] summary =
        [
            $"Imported cluster {cluster.Name} into {folder}: {Count(cluster.Nodes.Count, "node")}, "
                + $"{Count(cluster.Devices.Count, "fence device")}, "
                + (cluster.Services.Count > 0 ? $"{Count(cluster.Services.Count, "service")}, " : "")
                + $"{Count(cluster.Secrets.Count, "secret file")}.",
            "",
            "Fencing levels, tried in this order; all devices of a level must succeed:",
            .. cluster.Nodes.Select(node => $"  {node.Name}: {Levels(node)}"),
        ];
        List<string> services = cluster.Services.Count > 0 ? ["", "Services, with their resources in start order:"] : [];
        services.AddRange(cluster.Services.Select(
            service => $"  {service.Key}: {string.Join(", ", service.Value.Resources!.Select(resource => resource.Name))}"
                + (service.Value.Stopped == true ? " (stopped)" : "")));
        string next = $"Next: clusterctl init -f {Path.Combine(folder, ImportYaml.ClusterFile)}";
        return Words.Lines([.. summary, .. services, .. NoteLines(cluster.Notes), "", next, .. ServiceSteps(cluster, folder)]);
    }

    /// <summary>The notes by kind, with those of one reason together. A blank line precedes each kind.</summary>
    public static List<string> NoteLines(Notes notes)
    {
        List<string> lines = [];
        foreach (IGrouping<NoteKind, Note> kind in notes.All.GroupBy(note => note.Kind).OrderBy(group => group.Key))
        {
            lines.AddRange(["", Heading(kind.Key)]);
            foreach (IGrouping<(string Reason, string Advice), Note> same in kind.GroupBy(note => (note.Reason, note.Advice)))
            {
                lines.AddRange(same.Select(note => $"  {note.Place}: {note.Subject}"));
                lines.AddRange([$"      {same.Key.Reason}", $"      {same.Key.Advice}"]);
            }
        }

        return lines.ConvertAll(line => string.Concat(line.Select(each => IsUnprintable(each) ? '?' : each)));
    }

    public static string Json(ImportedCluster cluster, string folder) => new JsonObject
    {
        ["cluster"] = cluster.Name,
        ["folder"] = folder,
        ["nodes"] = Texts(cluster.Nodes.Select(node => node.Name)),
        ["devices"] = Texts(cluster.Devices.Select(device => device.Name)),
        ["services"] = Texts(cluster.Services.Keys),
        ["secrets"] = Texts(cluster.Secrets.Keys),
        ["notes"] = new JsonArray([.. cluster.Notes.All.Select(Json)]),
    }.ToJsonString();

    /// <summary>Whether a terminal or YAML would take a character for more than text, such as the end of a line.</summary>
    public static bool IsUnprintable(char each) =>
        char.IsControl(each) || each is '\u2028' or '\u2029' or '\uFEFF' or >= '\uFFFD';

    private static List<string> ServiceSteps(ImportedCluster cluster, string folder)
    {
        if (cluster.Services.Count == 0)
        {
            return [];
        }

        string[] secrets =
        [
            .. cluster.Services.Values.SelectMany(service => service.Resources!).SelectMany(resource => resource.Secrets!.Values)
                .Select(reference => Path.Combine(folder, reference["file:".Length..])),
        ];
        List<string> steps =
        [
            "Then, for the services, once the cluster runs and can fence:",
            "  Pacemaker must no longer manage them. Let it stop them: outside maintenance mode, on every node:",
            "    systemctl disable --now pacemaker",
            "  On every node that may run them:",
        ];
        steps.AddRange(secrets.Select(path => $"    copy {path} into /etc/cluster/secrets, with mode 600"));
        steps.Add("    systemctl enable --now cluster-services");
        steps.Add("  On one node:");
        steps.Add($"    clusterctl service apply -f {Path.Combine(folder, ImportYaml.ServicesFile)}");
        return steps;
    }

    private static JsonObject Json(Note note) => new()
    {
        ["kind"] = Words.Of(note.Kind),
        ["file"] = note.Place.File,
        ["line"] = note.Place.Line > 0 ? note.Place.Line : null,
        ["subject"] = note.Subject,
        ["reason"] = note.Reason,
        ["advice"] = note.Advice,
    };

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode?)text)]);

    private static string Heading(NoteKind kind) => kind switch
    {
        NoteKind.ActionNeeded => "Needs your action before the cluster starts:",
        NoteKind.NotCarriedOver => "Not carried over:",
        _ => "Carried over with a difference:",
    };

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string Levels(ImportedNode node) => node.Levels.Count == 0
        ? "none"
        : string.Join(' ', node.Levels.Select(level => $"{level.Key}={string.Join(',', level.Value.Select(Name))}"));

    private static string Name(ImportedDevice device) =>
        device.Name + (device.IsDisabled ? "(disabled)" : device.ListsTargets ? "(if listed)" : "");
}
