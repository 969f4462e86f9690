using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import;

internal enum NoteKind
{
    /// <summary>The cluster can't start, or can't fence as the original did, until the operator acts.</summary>
    ActionNeeded,
    NotCarriedOver,
    Changed,
}

/// <summary>Something that the import left out or changed. It names parameters, and never quotes their values.</summary>
internal sealed record Note(NoteKind Kind, Place Place, string Subject, string Reason, string Advice);

/// <summary>The notes of one import, each once, in the order in which they arose.</summary>
internal sealed class Notes
{
    private readonly List<Note> _all = [];
    private readonly HashSet<Note> _seen = [];

    public IReadOnlyList<Note> All => _all;

    public void ActionNeeded(Place place, string subject, string reason, string advice) =>
        Add(new Note(NoteKind.ActionNeeded, place, subject, reason, advice));

    public void Dropped(Place place, string subject, string reason, string advice) =>
        Add(new Note(NoteKind.NotCarriedOver, place, subject, reason, advice));

    public void Changed(Place place, string subject, string reason, string advice) =>
        Add(new Note(NoteKind.Changed, place, subject, reason, advice));

    public void Dropped(Setting setting, string reason, string advice) => Dropped(setting.Place, setting.Name, reason, advice);

    public void Dropped(Place place, string subject, (string Reason, string Advice) why) =>
        Dropped(place, subject, why.Reason, why.Advice);

    public void Changed(Setting setting, string reason, string advice) => Changed(setting.Place, setting.Name, reason, advice);

    /// <summary>Lists something that only serves Pacemaker's management of resources.</summary>
    public void Resource(Place place, string subject, (string Reason, string Advice)? why = null) => Dropped(
        place, subject, why ?? ("It serves Pacemaker's scheduler, and has no equivalent.", "Check that it is not needed."));

    public void Add(Note note)
    {
        if (_seen.Add(note))
        {
            _all.Add(note);
        }
    }
}
