using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>What an import reads. Each part is optional.</summary>
internal sealed record ImportInput
{
    public SourceText? Corosync { get; init; }

    public SourceText? Cib { get; init; }

    public SourceText? Pcs { get; init; }

    public SourceText? Dlm { get; init; }

    public SourceText? Sbd { get; init; }

    /// <summary>The cluster's name, in place of the one in the files.</summary>
    public string? Name { get; init; }

    /// <summary>The value that <c>cibsecret</c> keeps for a resource's parameter; null if it is not at hand.</summary>
    public Func<string, string, string?> CibSecret { get; init; } = (_, _) => null;
}

/// <summary>Translates the configuration of a Pacemaker cluster. It reads no file and runs no agent.</summary>
internal static class Importer
{
    /// <exception cref="Http.CliException">An input is malformed, or they name no node.</exception>
    public static ImportedCluster Import(ImportInput input)
    {
        var notes = new Notes();
        CorosyncConfig? corosync = input.Corosync is null ? null : CorosyncConfig.Read(input.Corosync);
        PacemakerConfig pacemaker = ReadPacemaker(input, notes);
        DlmConfig? dlm = input.Dlm is null ? null : DlmConfig.Read(input.Dlm, notes);
        SettingBag? sbd = input.Sbd is null ? null : SbdReader.Read(input.Sbd);

        ImportedCluster cluster = NodeTranslation.Translate(input.Name, corosync, pacemaker, notes);
        if (corosync is not null)
        {
            QuorumTranslation.Translate(corosync.Keys, cluster);
        }

        if (dlm is not null)
        {
            DlmTranslation.Translate(dlm, pacemaker, cluster);
        }

        var selfFencing = new SbdTranslation(sbd, pacemaker, cluster);
        string keySeed = corosync?.Keys.Peek("totem.cluster_name")?.Value ?? cluster.Name;
        new DeviceTranslation(pacemaker, cluster, selfFencing, input.CibSecret, keySeed).Translate();
        new TopologyTranslation(pacemaker, cluster).Translate();
        if (input is { Cib: null, Pcs: not null })
        {
            NoteGaps(pacemaker, cluster);
        }

        DeviceNames.Assign(cluster);
        PolicyTranslation.Translate(pacemaker, cluster);
        selfFencing.Finish();
        if (pacemaker.Document is { } cib)
        {
            DrbdClones.Rewrite(cib, pacemaker, cluster.Notes);
            new ServiceTranslation(cib, pacemaker, cluster, input.CibSecret).Translate();
        }

        FailoverNotes.Add(cluster);
        PolicyTranslation.ListRest(pacemaker.Properties, notes);
        return cluster;
    }

    private static PacemakerConfig ReadPacemaker(ImportInput input, Notes notes)
    {
        if (input.Cib is null && input.Pcs is null)
        {
            return new PacemakerConfig((input.Corosync ?? input.Dlm ?? input.Sbd)!.Place, isCib: false);
        }

        PacemakerConfig? commands = input.Pcs is null ? null : PcsReader.Read(input.Pcs, notes);
        if (input.Cib is null)
        {
            return commands!;
        }

        PacemakerConfig cib = CibReader.Read(input.Cib, notes);
        if (commands is not null)
        {
            NoteDifferences(commands, cib, notes);
        }

        return cib;
    }

    private static void NoteGaps(PacemakerConfig commands, ImportedCluster cluster)
    {
        bool HasSeveral(ImportedNode node) => commands.Devices.Count(device => HostSelection.MayFence(device, node.Name)) > 1;
        if (commands.Levels.Count == 0 && cluster.Nodes.Any(HasSeveral))
        {
            cluster.Notes.ActionNeeded(
                commands.Place,
                "fencing levels",
                "The file has none, but older releases of pcs leave them out. Each device is taken to suffice alone, which is "
                    + "unsafe if a level required two, such as both power supplies.",
                "Run 'pcs stonith level'. If it shows any level, import the CIB with --cib instead.");
        }

        cluster.Notes.Dropped(
            commands.Place,
            "cluster properties, rules and constraints",
            "'pcs stonith config' does not print them.",
            "Import the CIB with --cib to have stonith-action, stonith-timeout and the others.");
    }

    // The CIB is the whole configuration, so the commands can only repeat it or be out of date.
    private static void NoteDifferences(PacemakerConfig commands, PacemakerConfig cib, Notes notes)
    {
        static bool Holds(SettingBag bag, Setting setting) => bag.Peek(setting.Name)?.Value == setting.Value;

        IEnumerable<(Place, string)> differences =
        [
            .. commands.Devices
                .Where(device => cib.Devices.Find(other => other.Id == device.Id) is not { } same || same.Agent != device.Agent
                    || !device.Parameters.All.All(each => Holds(same.Parameters, each))
                    || !device.Meta.All.All(each => Holds(same.Meta, each)))
                .Select(device => (device.Place, $"device {device.Id}")),
            .. commands.Levels
                .Where(level => !cib.Levels.Exists(
                    other => other with { Place = level.Place, Devices = level.Devices } == level
                        && other.Devices.SequenceEqual(level.Devices)))
                .Select(level => (level.Place, $"level {level.Index} of {level.Target}")),
            .. commands.Properties.All.Where(each => !Holds(cib.Properties, each)).Select(each => (each.Place, each.Name)),
            .. commands.Nodes.Select(node => (node.Place, $"attributes of node {node.Name}")),
        ];
        foreach ((Place place, string subject) in differences)
        {
            notes.Dropped(place, subject, "The CIB takes precedence, and differs.", "Check which one is current.");
        }
    }
}
