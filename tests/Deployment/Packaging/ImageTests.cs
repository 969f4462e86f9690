using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cluster.Chart.Tests;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The OCI image and the chart's archive of <c>./cluster package</c>.</summary>
[Tier(Tier.Shipped)]
public sealed class ImageTests
{
    private static readonly string s_version = typeof(ImageTests).Assembly.GetName().Version!.ToString(3);

    [Fact]
    public async Task The_digests_match_and_the_programs_run_from_the_layers_alone()
    {
        using TemporaryFolder image = new(), root = new();
        await ThrowAwayRoot.RunAsync("tar", ["-xf", Packaged($"clusterd_{s_version}_amd64.oci.tar"), "-C", image.Path]);
        JsonNode entry = Assert.Single(Read(image["index.json"]).Items("manifests"));
        JsonNode manifest = Read(Blob(image, entry)), config = Read(Blob(image, manifest["config"]!));
        string[] layers = [.. manifest.Items("layers").Select(layer => Blob(image, layer))];

        Assert.Equal($"docker.io/library/cluster:{s_version}", entry.Text("annotations", "io.containerd.image.name"));
        Assert.Equal(layers, Read(image["manifest.json"])[0].Texts("Layers").Select(path => image[path]));
        Assert.Equal(config.Texts("rootfs", "diff_ids"), layers.Select(UnpackedDigest));
        foreach (string layer in layers)
        {
            await ThrowAwayRoot.RunAsync("tar", ["-xf", layer, "-C", root.Path]);
        }

        string[] recorded = [.. new DirectoryInfo(root["var/lib/dpkg/status.d"]).GetFiles().Select(file => file.Name)];
        Assert.Contains("libc6", recorded);
        Assert.All(recorded.Append("clusterd"), name => Assert.True(File.Exists(root[$"usr/share/doc/{name}/copyright"]), name));

        // A CA needs OpenSSL, which is loaded on first use.
        string output = await RunInAsync(root, config, """
            for program in clusterd lockd clusterctl; do $program --version; done
            clusterctl pki init --cluster-id test --out /var/lib/cluster/ca
            /lib64/ld-linux-x86-64.so.2 --list /usr/local/bin/clusterd-plugins
            /usr/bin/setsid --wait grep -q CERTIFICATE /usr/lib/ssl/cert.pem
            """);
        Assert.Equal(3, output.Split('\n').Count(line => line.Contains(s_version, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_archive_of_the_chart_renders_as_its_folder()
    {
        ProcessResult packed = await ChartRenderer.HelmAsync(
            "template", "locks", Packaged($"cluster-{s_version}.tgz"), "-n", "locks",
            "-f", WorkerChart.PathOf("everything.yaml"));

        Assert.Equal((await WorkerChart.RenderAsync("everything.yaml")).Text, packed.Output);
    }

    /// <summary>Runs a script as the image's user. The mounts end with its namespace.</summary>
    private static async Task<string> RunInAsync(TemporaryFolder root, JsonNode config, string script)
    {
        string[] namespaces = ["--mount", "--pid", "--fork", $"--mount-proc={root["proc"]}"];
        Assert.SkipUnless(
            (await ProcessRunner.RunAsync("unshare", [.. namespaces, "true"], Eventually.Deadline)).ExitCode == 0,
            "namespaces can't be made here");
        const string Enter = """
            for device in null urandom; do touch "$0/dev/$device"; mount --bind /dev/$device "$0/dev/$device"; done
            exec env -i "$1" /usr/sbin/chroot --userspec="$2" "$0" /bin/sh -ec "$3"
            """;
        (string path, string user) = (config.Texts("config", "Env")[0], config.Text("config", "User"));
        return await ThrowAwayRoot.RunAsync("unshare", [.. namespaces, "sh", "-ec", Enter, root.Path, path, user, script]);
    }

    /// <summary>The path of a package, after a check against SHA256SUMS.</summary>
    private static string Packaged(string name)
    {
        Assert.SkipWhen(RepositoryLayout.Packages is null, "needs the packages that './cluster test shipped' builds");
        string folder = RepositoryLayout.Packages!, path = Path.Combine(folder, name);
        using FileStream file = File.OpenRead(path);
        Assert.Contains($"{HashOf(file)}  {name}", File.ReadAllLines(Path.Combine(folder, "SHA256SUMS")));
        return path;
    }

    /// <summary>The path of a blob, after a check against its descriptor.</summary>
    private static string Blob(TemporaryFolder image, JsonNode descriptor)
    {
        string path = image[$"blobs/{descriptor.Text("digest").Replace(':', '/')}"];
        using FileStream file = File.OpenRead(path);
        Assert.Equal((descriptor.Text("digest"), (long)descriptor["size"]!), ($"sha256:{HashOf(file)}", file.Length));
        return path;
    }

    private static string UnpackedDigest(string layer)
    {
        using GZipStream content = new(File.OpenRead(layer), CompressionMode.Decompress);
        return $"sha256:{HashOf(content)}";
    }

    private static string HashOf(Stream content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private static JsonNode Read(string path) => JsonNode.Parse(File.ReadAllText(path))!;
}
