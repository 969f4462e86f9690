using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>
/// Kubernetes' own API server with its etcd, on loopback: it validates, admits, authorizes and stores. Its processes also end
/// when this one does.
/// </summary>
public class KubeServer : IAsyncDisposable
{
    /// <summary>The address of the service <c>kubernetes</c>. It lies in the user-mode network of a QEMU guest.</summary>
    public const string ServiceAddress = "10.0.2.129";

    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(11);
    private readonly TemporaryFolder _folder = new();
    private readonly Stack<Process> _servers = [];
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly HttpClient _http;

    public KubeServer()
    {
        X509ChainPolicy trust =
            new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(WriteCertificate());
        _http = new(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new Uri(Address),
            DefaultRequestHeaders = { Authorization = new("Bearer", _token) },
        };
    }

    /// <summary>The programs that it needs.</summary>
    public static IReadOnlyList<string> Needs { get; } = ["etcd", "kube-apiserver", "kubectl", "helm"];

    public int Port { get; } = FreePorts.Take();

    public string Address => $"https://127.0.0.1:{Port}";

    /// <summary>The certificate of the server's authority.</summary>
    public string CaFile => _folder["ca.crt"];

    /// <summary>The admin's kubeconfig.</summary>
    public string ConfigFile => _folder["kubeconfig"];

    /// <summary>Starts it without controllers, so that no pod is made or scheduled.</summary>
    public async Task StartAsync()
    {
        using RSA signer = RSA.Create(2048);
        string key = _folder.Secret("accounts.key", signer.ExportRSAPrivateKeyPem());
        string tokens = _folder.Secret("tokens.csv", $"{_token},admin,1,system:masters");
        string store = $"http://127.0.0.1:{FreePorts.Take()}";
        Start(
            "etcd", $"--data-dir={_folder["etcd"]}", $"--listen-client-urls={store}", $"--advertise-client-urls={store}",
            $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}");
        Start(
            "kube-apiserver", $"--etcd-servers={store}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            $"--secure-port={Port}", $"--tls-cert-file={_folder["server.crt"]}",
            $"--tls-private-key-file={_folder["server.key"]}",
            "--endpoint-reconciler-type=none", "--authorization-mode=RBAC", $"--token-auth-file={tokens}",
            "--service-cluster-ip-range=10.0.2.128/25", $"--service-account-issuer={Address}",
            $"--service-account-key-file={key}", $"--service-account-signing-key-file={key}");
        _folder.Secret("kubeconfig", ConfigFor(Address));
        await Eventually.Holds(
            async () => (await TryAsync("kubectl", "get", "--raw", "/readyz")).ExitCode == 0,
            "Kubernetes' API server is ready",
            () => string.Join('\n', File.ReadLines(_folder["kube-apiserver.log"]).TakeLast(10)));
    }

    /// <summary>Starts the controllers and the scheduler, with their default timing.</summary>
    public void StartControllers()
    {
        string[] common = [$"--kubeconfig={ConfigFile}", "--secure-port=0", "--leader-elect=false"];
        Start("kube-controller-manager", [.. common, $"--root-ca-file={CaFile}", $"--flex-volume-plugin-dir={_folder["flex"]}"]);
        Start("kube-scheduler", common);
    }

    /// <summary>The text of an admin's kubeconfig, for a client that reaches the server at <paramref name="address"/>.</summary>
    public string ConfigFor(string address) => $$"""
        apiVersion: v1
        kind: Config
        clusters:
          - name: test
            cluster: { server: "{{address}}", certificate-authority-data: {{Convert.ToBase64String(File.ReadAllBytes(CaFile))}} }
        users: [{ name: test, user: { token: "{{_token}}" } }]
        contexts: [{ name: test, context: { cluster: test, user: test } }]
        current-context: test
        """;

    /// <summary>Runs helm or kubectl as this server's admin, without the environment, which may name a real cluster.</summary>
    public Task<ProcessResult> TryAsync(string program, params string[] arguments) => ProcessRunner.RunAsync(
        "env", ["-i", $"HOME={_folder.Path}", $"KUBECONFIG={ConfigFile}", Programs.Find(program)!, .. arguments], s_deadline);

    /// <summary>Runs helm or kubectl, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed, or printed a warning.</exception>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await TryAsync(program, arguments);
        return result.ExitCode == 0 && !result.Error.Contains("Warning:", StringComparison.Ordinal)
            ? result.Output.Trim()
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {result.Output}{result.Error}");
    }

    /// <summary>Makes objects, or changes those that are there.</summary>
    public Task ApplyAsync(string manifests, params string[] options) =>
        RunAsync("kubectl", ["apply", "--filename", _folder.Secret($"{Guid.NewGuid()}.yaml", manifests), .. options]);

    /// <summary>The objects of a collection. Unlike kubectl, it is cheap enough to be polled.</summary>
    public async Task<JsonNode[]> ListAsync(string path) =>
        [.. JsonNode.Parse(await _http.GetStringAsync(new Uri(path, UriKind.Relative)))!["items"]!.AsArray().OfType<JsonNode>()];

    /// <summary>Applies a JSON merge patch.</summary>
    public async Task PatchAsync(string path, string patch)
    {
        using StringContent content = new(patch);
        content.Headers.ContentType = new("application/merge-patch+json");
        using HttpResponseMessage answer = await _http.PatchAsync(new Uri(path, UriKind.Relative), content);
        answer.EnsureSuccessStatusCode();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        while (_servers.TryPop(out Process? server))
        {
            server.StandardInput.Close();
            await Eventually.Ends(server.WaitForExitAsync(), "the end of a server that was killed");
            server.Dispose();
        }

        _http.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the authority's certificate.</summary>
    private string WriteCertificate()
    {
        (DateTimeOffset from, DateTimeOffset to) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(30));
        using RSA authorityKey = RSA.Create(2048), key = RSA.Create(2048);
        CertificateRequest request = new("CN=kubernetes", authorityKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using X509Certificate2 authority = request.CreateSelfSigned(from, to);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddIpAddress(IPAddress.Parse(ServiceAddress));
        request = new("CN=kube-apiserver", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 server = request.Create(authority, from, to, [1]);
        _folder.Secret("server.key", key.ExportPkcs8PrivateKeyPem());
        _folder.Secret("server.crt", server.ExportCertificatePem());
        return File.ReadAllText(_folder.Secret("ca.crt", authority.ExportCertificatePem()));
    }

    private void Start(string program, params string[] arguments)
    {
        const string UntilInputEnds = """trap '' INT TERM HUP; exec >"$0" 2>&1; "$@" & read -r _; kill -9 $!; wait""";
        _servers.Push(Process.Start(
            new ProcessStartInfo("sh", ["-c", UntilInputEnds, _folder[$"{program}.log"], Programs.Find(program)!, .. arguments])
            {
                RedirectStandardInput = true,
            })!);
    }
}
