using System.Text.Json;
using Cluster.Linux;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>A worker's folder on its host. Each node id has a data folder of its own in it, and none is ever deleted.</summary>
internal sealed class StateFolder(string path)
{
    /// <summary>A link into the data folder, so that no restarted container runs its daemon on an emptied one.</summary>
    public string ConfigurationFile => Path.Combine(path, "clusterd.yaml");

    public string AuthorityFile => Path.Combine(Pki, "ca.crt");

    public string CertificateFile => Path.Combine(Pki, "node.crt");

    public string KeyFile => Path.Combine(Pki, "node.key");

    public bool IsConfigured => File.Exists(ConfigurationFile);

    /// <summary>What the <see cref="DeletionWatch"/> has seen, for the hook in another container.</summary>
    public bool IsPodDeleted
    {
        get => File.Exists(DeletionMark);
        set
        {
            if (value)
            {
                File.WriteAllText(DeletionMark, "");
            }
            else
            {
                File.Delete(DeletionMark);
            }
        }
    }

    private string DeletionMark => Path.Combine(path, "pod-deleted");

    private string Pki => Path.Combine(path, "pki");

    private string EnrollmentFile => Path.Combine(path, "enrollment.json");

    public string DataOf(uint id) => Path.Combine(path, $"node-{id}");

    /// <returns>Null if the worker is not enrolled, or has lost its key or its data since.</returns>
    public Enrollment? Read()
    {
        Enrollment? stored = File.Exists(EnrollmentFile)
            ? JsonSerializer.Deserialize(CertificateFolder.ReadText(EnrollmentFile), EnrollmentJson.Default.Enrollment)
            : null;
        return stored is not null && File.Exists(KeyFile) && File.Exists(MarkOf(stored)) ? stored : null;
    }

    /// <summary>Gives a worker that is not enrolled a key with which no daemon has run.</summary>
    public void PrepareKey(string name)
    {
        Directory.CreateDirectory(Pki);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (File.Exists(KeyFile) && !File.Exists(CertificateFile))
        {
            return;
        }

        File.Delete(KeyFile);
        File.Delete(EnrollmentFile);
        AtomicFile.SyncFolder(path);
        File.Delete(CertificateFile);

        // The draft keeps its mode when it is written.
        var secret = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        new FileStream(AtomicFile.DraftOf(KeyFile), secret).Dispose();
        Write(KeyFile, NodeKey.Draw(name).KeyPem);
    }

    /// <summary>Stores an enrollment, and then the files that the daemon reloads. Repeating it completes it.</summary>
    public void Save(Enrollment enrollment)
    {
        Directory.CreateDirectory(DataOf(enrollment.Self.Id));
        Write(MarkOf(enrollment), "");
        Write(EnrollmentFile, JsonSerializer.Serialize(enrollment, EnrollmentJson.Default.Enrollment));
        Write(AuthorityFile, enrollment.Authority + enrollment.FormerAuthority);
        Write(CertificateFile, enrollment.Certificate);
    }

    public void Configure(uint id, string text)
    {
        string file = Path.Combine(DataOf(id), "clusterd.yaml");
        string draft = AtomicFile.DraftOf(ConfigurationFile);
        Write(file, text);
        File.Delete(draft);
        File.CreateSymbolicLink(draft, Path.GetRelativePath(path, file));
        AtomicFile.Commit(draft, ConfigurationFile, Durability.ContentAndNameSynced);
    }

    /// <summary>Keeps the daemon from starting until the issuer has confirmed this worker.</summary>
    public void Unconfigure()
    {
        File.Delete(ConfigurationFile);
        AtomicFile.SyncFolder(path);
    }

    /// <summary>Replaces a file durably, unless it has that text.</summary>
    private static void Write(string file, string text)
    {
        if (!File.Exists(file) || BoundedFile.ReadText(file, FileLimit.Configuration) != text)
        {
            AtomicFile.Write(file, text, Durability.ContentAndNameSynced);
        }
    }

    /// <summary>A file that is lost when the data folder is emptied.</summary>
    private string MarkOf(Enrollment enrollment) => Path.Combine(DataOf(enrollment.Self.Id), "enrolled");
}
