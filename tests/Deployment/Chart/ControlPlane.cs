using System.Diagnostics;
using System.Security.Cryptography;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>
/// Kubernetes' own API server with its etcd, on loopback: it validates, admits, authorizes and stores. There are no controllers and no kubelet, so no pod ever runs.
/// </summary>
public sealed class ControlPlane : IAsyncLifetime
{
    private static readonly string[] s_programs = ["etcd", "kube-apiserver", "kubectl", "helm"];
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(2);
    private readonly TemporaryFolder _folder = new();
    private readonly Stack<Process> _servers = [];
    private readonly int _port = FreePorts.Take();

    public string Address => $"https://127.0.0.1:{_port}";

    /// <summary>The server's certificate and its issuer's.</summary>
    public string CaFile => _folder["apiserver.crt"];

    public static void SkipWithout() => Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));

    public async ValueTask InitializeAsync()
    {
        if (!Programs.Installed(s_programs))
        {
            return;
        }

        string token = RandomNumberGenerator.GetHexString(32);
        using RSA signer = RSA.Create(2048);
        string key = _folder.Secret("accounts.key", signer.ExportRSAPrivateKeyPem());
        string store = $"http://127.0.0.1:{FreePorts.Take()}";
        Start("etcd", $"--data-dir={_folder["etcd"]}", $"--listen-client-urls={store}", $"--advertise-client-urls={store}", $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}");
        Start(
            "kube-apiserver",
            $"--etcd-servers={store}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", $"--secure-port={_port}", $"--cert-dir={_folder.Path}", "--endpoint-reconciler-type=none",
            "--authorization-mode=RBAC", $"--token-auth-file={_folder.Secret("tokens.csv", $"{token},admin,1,system:masters")}", "--service-cluster-ip-range=10.96.0.0/16",
            $"--service-account-issuer={Address}", $"--service-account-key-file={key}", $"--service-account-signing-key-file={key}");
        _folder.Secret("kubeconfig", $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: test, cluster: { server: "{{Address}}", certificate-authority: "{{CaFile}}" } }]
            users: [{ name: test, user: { token: "{{token}}" } }]
            contexts: [{ name: test, context: { cluster: test, user: test } }]
            current-context: test
            """);
        await Eventually.Holds(
            async () => File.Exists(CaFile) && (await TryAsync("kubectl", "get", "--raw", "/readyz")).ExitCode == 0,
            "Kubernetes' API server is ready",
            () => string.Join('\n', File.ReadLines(_folder["kube-apiserver.log"]).TakeLast(10)));
    }

    /// <summary>Runs helm or kubectl as this server's admin. It has no environment: whatever that says of somebody's real cluster must not count.</summary>
    public Task<ProcessResult> TryAsync(string program, params string[] arguments) =>
        ProcessRunner.RunAsync("env", ["-i", $"HOME={_folder.Path}", $"KUBECONFIG={_folder["kubeconfig"]}", Programs.Find(program)!, .. arguments], s_deadline);

    /// <summary>The same, where it has to succeed without a warning of the server.</summary>
    /// <returns>What it printed.</returns>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await TryAsync(program, arguments);
        Assert.True(
            result.ExitCode == 0 && !result.Error.Contains("Warning:", StringComparison.Ordinal), $"{program} {string.Join(' ', arguments)}: {result.Output}{result.Error}");
        return result.Output.Trim();
    }

    /// <summary>Makes objects, or changes those that are there.</summary>
    public Task ApplyAsync(string manifests, params string[] options) =>
        RunAsync("kubectl", ["apply", "--filename", _folder.Secret($"{Guid.NewGuid()}.yaml", manifests), .. options]);

    public async ValueTask DisposeAsync()
    {
        while (_servers.TryPop(out Process? server))
        {
            server.Kill();
            await Eventually.Ends(server.WaitForExitAsync(), "the end of a server that was killed");
            server.Dispose();
        }

        _folder.Dispose();
    }

    private void Start(string program, params string[] arguments) =>
        _servers.Push(Process.Start("sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", _folder[$"{program}.log"], Programs.Find(program)!, .. arguments]));
}
