using Cluster.Linux;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;

namespace Cluster.Runtime.Links;

/// <summary>
/// The revocations that this node goes by. A daemon that starts has not applied its log yet, so they are also kept in the data
/// folder. A copy beside the member socket is for lockd. Neither file exists while nothing is revoked.
/// </summary>
internal sealed class RevocationKeeper
{
    private const UnixFileMode Readable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly string _kept;
    private readonly string _published;
    private IReadOnlyList<Revocation>? _seen;
    private bool _wasQuorate;
    private volatile RevocationList _lasting;
    private volatile RevocationList _current;
    private volatile bool _hasFailed;
    private string? _saved;

    /// <exception cref="IOException">The file in the data folder can't be read.</exception>
    public RevocationKeeper(string dataFolder, string memberSocket)
    {
        (_kept, _published) = (RevocationList.PathIn(dataFolder), RevocationList.PathBeside(memberSocket));
        _lasting = RevocationList.Read(_kept);
        _current = _lasting;
    }

    public RevocationList Current => _current;

    /// <summary>Whether the last <see cref="Save"/> has failed.</summary>
    public bool HasFailed => _hasFailed;

    /// <summary>Takes what the state says, on the loop's thread.</summary>
    /// <returns>True if <see cref="Current"/> may have changed.</returns>
    public bool Observe(IReadOnlyList<Revocation> revocations, bool isQuorate)
    {
        if (ReferenceEquals(revocations, _seen) && (isQuorate == _wasQuorate || revocations.Count == 0))
        {
            return false;
        }

        (_seen, _wasQuorate) = (revocations, isQuorate);
        ILookup<bool, CertificateIdentity> byRemoval = revocations.ToLookup(
            each => each.Cause == RevocationCause.Removed,
            each => new CertificateIdentity(each.IsNode, each.Name, each.Key, each.IssuedThroughUnixS));
        _lasting = new RevocationList(byRemoval[false].Concat(_lasting.Entries)
            .OrderByDescending(each => each.IssuedAt).DistinctBy(each => (each.IsNode, each.Name, each.Key)));

        // Without quorum this node may have missed that a removed node was admitted anew, and that node may be the leader.
        _current = isQuorate ? new RevocationList(_lasting.Entries.Concat(byRemoval[true])) : _lasting;
        return true;
    }

    /// <summary>Brings the files up to date. One caller at a time, and never the loop.</summary>
    public void Save()
    {
        string text = _lasting.ToText();
        if (text == _saved)
        {
            return;
        }

        _hasFailed = true;
        if (text.Length > 0)
        {
            string draft = AtomicFile.DraftOf(_published);
            File.WriteAllText(draft, text);
            File.SetUnixFileMode(draft, Readable);
            AtomicFile.Commit(draft, _published, Durability.Unsynced);
            AtomicFile.Write(_kept, text, Durability.ContentAndNameSynced);
        }
        else if (File.Exists(_published))
        {
            File.Delete(_published);
        }

        _saved = text;
        _hasFailed = false;
    }
}
