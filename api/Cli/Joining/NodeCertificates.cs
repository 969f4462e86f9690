using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Joining;

/// <summary>The certificates of a machine that joins: those that lie there already, or such as the cluster gives it for a key that is drawn here.</summary>
internal sealed class NodeCertificates
{
    private readonly string _name;
    private readonly bool _proves;
    private string? _keyPem;

    private NodeCertificates(string folder, string name, bool present, bool proves)
    {
        Folder = folder;
        _name = name;
        IsPresent = present;
        _proves = proves;
    }

    /// <summary>The folder of <c>ca.crt</c>, <c>NAME.crt</c> and <c>NAME.key</c>.</summary>
    public string Folder { get; }

    public string Authority => Path.Combine(Folder, CertificateFolder.AuthorityCertificate);

    public string Certificate => Path.Combine(Folder, _name + ".crt");

    public string Key => Path.Combine(Folder, _name + ".key");

    /// <summary>Whether there is one of before.</summary>
    private bool IsPresent { get; }

    /// <summary>Looks what lies there.</summary>
    /// <param name="configuration">The configuration to be written: the folder is beside it.</param>
    /// <param name="name">The node's name.</param>
    /// <param name="shown">The certificate that is to admit the node; null when a token is.</param>
    /// <exception cref="CliException">The certificate that is shown is not where it was said to be, or has another name.</exception>
    public static NodeCertificates Find(string configuration, string name, string? shown)
    {
        string folder = shown is null
            ? Path.Combine(Path.GetDirectoryName(configuration)!, "pki")
            : Path.GetDirectoryName(Path.GetFullPath(shown))!;
        var found = new NodeCertificates(folder, name, false, shown is not null);
        bool present = File.Exists(found.Certificate) && File.Exists(found.Key) && File.Exists(found.Authority);
        if (shown is not null && (!present || Path.GetFullPath(shown) != found.Certificate))
        {
            throw new CliException(
                ExitCode.Usage,
                $"--certificate: {found.Certificate}, {name}.key and ca.crt must all be in {folder}, as 'clusterctl pki issue {name}' creates them.");
        }

        return new NodeCertificates(folder, name, present, shown is not null);
    }

    /// <summary>
    /// Sees that what the cluster answers can be kept. To be called before it is asked: its answer uses the token up, and the certificate in it is signed only once.
    /// </summary>
    /// <param name="configuration">The configuration to be written.</param>
    /// <param name="token">The join token; null when a certificate is shown.</param>
    /// <exception cref="CliException">It can't be kept. Nothing was asked.</exception>
    /// <exception cref="CertificateException">What lies there can't be used.</exception>
    public void RequirePlace(string configuration, SecretToken? token)
    {
        RequireWritable(Path.GetDirectoryName(configuration)!);
        RequireWritable(Folder);
        if (token?.Fingerprint is null)
        {
            return;
        }

        if (!IsPresent && new[] { Certificate, Key }.FirstOrDefault(File.Exists) is { } half)
        {
            throw new CliException(
                ExitCode.Usage, $"{half} exists, but {_name}.crt, {_name}.key and ca.crt belong together. The cluster was not contacted. Move it away, or add the missing files.");
        }

        if (File.Exists(Authority) && !Holds(Read(Authority), token))
        {
            throw new CliException(ExitCode.Usage, $"{Authority} is not the CA that the token names. The cluster was not contacted. Move it away, or check where the token came from.");
        }
    }

    /// <summary>Whether the CA that a token names is among certificates in PEM.</summary>
    private static bool Holds(string pem, SecretToken token)
    {
        var there = new X509Certificate2Collection();
        try
        {
            there.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            return false;
        }

        return there.Any(each => SecretToken.FingerprintOf(each.RawDataMemory.Span) == token.Fingerprint);
    }

    /// <summary>Adds to a request what belongs there: proof by the certificate there is, or the wish for one.</summary>
    /// <exception cref="CertificateException">What lies there can't be used.</exception>
    public JoinRequest Ask(JoinRequest request)
    {
        if (_proves)
        {
            JoinRequest signed = request with
            {
                Certificate = Read(Certificate),
                SignedAt = DateTimeOffset.UtcNow.ToUnixTimeSeconds(),
            };
            return signed with { Signature = Convert.ToBase64String(NodeKey.Sign(Read(Key), signed.SignedText())) };
        }

        if (IsPresent)
        {
            return request;
        }

        (_keyPem, string wanted) = NodeKey.Draw(_name);
        return request with { CertificateRequest = wanted };
    }

    /// <summary>Takes what was answered, if it is the cluster that the token or the own certificate tells of.</summary>
    /// <returns>False when a certificate is still missing.</returns>
    /// <exception cref="CliException">Somebody else answered.</exception>
    /// <exception cref="CertificateException">The folder can't be written.</exception>
    public bool Take(JoinDocument answer, SecretToken? token)
    {
        if (answer.Links == PeerLinks.Plain)
        {
            return token is null or { Fingerprint: null }
                ? true
                : throw Foreign("it uses plain links, but the token is for a cluster with TLS");
        }

        string authority = answer.Authority ?? throw Foreign("it sent no CA certificate");
        if (token is not null && !Holds(authority, token))
        {
            throw Foreign("its CA is not the one that the token names");
        }

        if (IsPresent)
        {
            var told = new X509Certificate2Collection();
            told.ImportFromPem(authority);
            var own = new X509Certificate2Collection();
            own.ImportFromPem(Read(Authority));
            return own.Any(each => told.Any(other => each.RawDataMemory.Span.SequenceEqual(other.RawDataMemory.Span)))
                ? true
                : throw Foreign($"its CA is not the one in {Authority}");
        }

        if (answer.Certificate is null)
        {
            return false;
        }

        CertificateFolder.WriteNode(Folder, _name, _keyPem!, answer.Certificate, authority);
        _ = PeerCredentials.Load(new PeerTlsFiles(Authority, Certificate, Key), new PeerName(answer.Cluster, _name));
        return true;
    }

    /// <summary>Tries whether something can be made in a folder, or in the nearest one above it that is there.</summary>
    private static void RequireWritable(string folder)
    {
        while (!Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } above)
        {
            folder = above;
        }

        try
        {
            string probe = Path.Combine(folder, $".join-{Environment.ProcessId}");
            new FileStream(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"Nothing can be written in {folder}: {error.Message} The cluster was not contacted. Use sudo, or choose another path with --config-out.");
        }
    }

    private static CliException Foreign(string why) => new(
        ExitCode.Refused,
        $"The server is not the cluster that was to be joined: {why}. Nothing was written. Check --server, and where the token or certificate came from.");

    private static string Read(string path) => CertificateFolder.ReadText(path);
}
