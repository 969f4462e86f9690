using System.Security.Cryptography.X509Certificates;

namespace Cluster.Transport.Security;

/// <summary>
/// A node's own certificate and the cluster's CA, read from files and read again when the files have changed: new connections use
/// what is there now, those that stand go on. What can't be used is reported, and what was there before stays in use. Safe for use
/// by many threads.
/// </summary>
public sealed class PeerCredentials
{
    private readonly FilesInUse<LoadedCredentials> _loaded;
    private readonly TimeProvider _time;

    private PeerCredentials(PeerTlsFiles files, PeerName self, TimeProvider time, Action<CredentialsChange>? changed)
    {
        _time = time;
        Self = self;
        _loaded = new FilesInUse<LoadedCredentials>(
            [files.Authority, files.Certificate, files.Key], texts => LoadedCredentials.Parse(files, texts[0], texts[1], texts[2], self, time.GetUtcNow()), files.Key, time)
        {
            Changed = problem => changed?.Invoke(new CredentialsChange(NotAfter, problem)),
        };
    }

    /// <summary>Whose they are.</summary>
    public PeerName Self { get; }

    /// <summary>The moment from which the present certificate is not good any more.</summary>
    public DateTimeOffset NotAfter => Current().NotAfter;

    /// <summary>Reads and checks the files.</summary>
    /// <param name="files">The files.</param>
    /// <param name="self">Whom the certificate must name.</param>
    /// <param name="time">Clock; the system's when null.</param>
    /// <param name="changed">Told of each later change of the files; must be cheap.</param>
    /// <exception cref="CertificateException">They can't be used.</exception>
    public static PeerCredentials Load(
        PeerTlsFiles files, PeerName self, TimeProvider? time = null, Action<CredentialsChange>? changed = null) =>
        new(files, self, time ?? TimeProvider.System, changed);

    /// <inheritdoc cref="FilesInUse{T}.Refresh"/>
    public void Refresh() => _loaded.Refresh();

    /// <summary>What is to be used now. Looks at the files at most once a second.</summary>
    internal LoadedCredentials Current() => _loaded.Current;

    /// <summary>Why a peer's certificate does not prove that it is a node of this cluster; null when it does.</summary>
    internal string? RefusalOf(X509Certificate2 certificate, X509Certificate2Collection? sent, string? node, string usage) =>
        PeerCertificateCheck.Refusal(
            certificate, sent, Current().Authorities, Self with { Node = node }, usage, _time.GetUtcNow());

    /// <summary>The rules by which TLS itself looks at a peer's chain.</summary>
    internal X509ChainPolicy PolicyFor(string usage) =>
        PeerCertificateCheck.Policy(Current().Authorities, usage, _time.GetUtcNow());
}
