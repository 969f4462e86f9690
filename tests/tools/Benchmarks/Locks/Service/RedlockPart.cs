using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Benchmarks.Locks.Servers;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>New names at lockd and by Redlock on three Redis with TLS, which also survives a server's failure.</summary>
internal static class RedlockPart
{
    private const string Part = "redlock";

    public static async IAsyncEnumerable<Figure> RunAsync(LocksOptions options, LockdRig rig)
    {
        if (Programs.Find("redis-server") is not { } program)
        {
            yield break;
        }

        string pem = Path.Combine(rig.Folder, "redis.pem");
        string fingerprint = WriteCertificate(pem);
        int[] ports = [FreePorts.Take(), FreePorts.Take(), FreePorts.Take()];
        Task<ServerProcess> StartAsync(int port) => ServerProcess.StartAsync(
            port, program, "--port", "0", "--tls-port", $"{port}", "--bind", "127.0.0.1", "--dir", rig.Folder, "--save", "",
            "--tls-cert-file", pem, "--tls-key-file", pem, "--tls-auth-clients", "no");
        using ServerProcess first = await StartAsync(ports[0]);
        using ServerProcess second = await StartAsync(ports[1]);
        using ServerProcess third = await StartAsync(ports[2]);
        ClientTarget redlock = new("Redlock", ClientKind.Redlock, $"{fingerprint},{string.Join(',', ports)}");
        ClientTarget lockd = new("lockd", ClientKind.LockdNewNames, rig.Socket);
        int[] counts = [1, options.Quick ? 2 : 16];
        using ClientProcesses clients = new(counts[^1]);
        await clients.WarmUpAsync(lockd, options.Each, options.Quick ? 1 : 20);
        await clients.WarmUpAsync(redlock, options.Each, options.Quick ? 1 : 20);

        // After so long, lockd forgets names as fast as it gets them, or has forgotten all.
        TimeSpan lead = options.Quick ? options.Each : TimeSpan.FromSeconds(11);
        foreach (int count in counts)
        {
            double rival = (await clients.MeasureAsync(redlock, count, lead, 2 * options.Each)).PairsPerSecond;
            double own = (await clients.MeasureAsync(lockd, count, lead, 2 * options.Each)).PairsPerSecond;
            string what = $"new names with {count} clients";
            yield return new(Part, $"{what}, lockd", own, "pairs/s");
            yield return new(Part, $"{what}, Redlock", rival, "pairs/s");
            yield return new(Part, $"{what}, lockd over Redlock", own / Math.Max(rival, 1), "x", AtLeast: count == 1 ? 1.6 : 2.5);
        }

        foreach (int rate in (int[])[300, 3000])
        {
            double[] rival = await Arrivals.MeasureAsync(redlock, rate, options.Each, 5 * options.Each);
            double[] own = await Arrivals.MeasureAsync(lockd, rate, lead, 5 * options.Each);
            foreach (double percent in rate > 1000 ? [50, 99, 99.9] : (double[])[50, 99])
            {
                string what = string.Create(CultureInfo.InvariantCulture, $"p{percent} at {rate} arrivals a second");
                double Of(double[] waits) => waits[(int)(waits.Length * percent / 100)];
                yield return new(Part, $"{what}, lockd", Of(own), "ms");
                yield return new(Part, $"{what}, lockd over Redlock", Of(own) / Of(rival), "x", percent > 99 ? 1 : null);
            }
        }
    }

    private static string WriteCertificate(string path)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllLines(path, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return certificate.GetCertHashString(HashAlgorithmName.SHA256);
    }
}
