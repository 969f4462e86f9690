using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Languages;

/// <summary>A user's folder, with the .proto files as the package holds them. The manual's examples run in it.</summary>
internal sealed partial class Workplace : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<Script> _scripts = [];
    private readonly int _port = FreePorts.Take();

    public string this[string name] => _folder[name];

    public static Task<Workplace> CreateAsync(params string[] programs)
    {
        Assert.SkipUnless(
            Directory.Exists("/usr/lib/python3/dist-packages/grpc")
                && Directory.Exists("/usr/lib/python3/dist-packages/google/protobuf"),
            "not installed: python3-grpcio, python3-protobuf");
        return CreateWithoutGrpcAsync(["protoc", .. programs]);
    }

    public static async Task<Workplace> CreateWithoutGrpcAsync(params string[] programs)
    {
        string[] needed = ["python3", .. programs];
        Assert.SkipUnless(Programs.Installed(needed), Programs.Missing(needed));
        Workplace place = new();
        await place.RunAsync($"""
            mkdir bin && ln -s '{RepositoryLayout.Program("api/Cli", "clusterctl")}' bin/
            cp '{RepositoryLayout.Root}'/docs/samples/*.py .
            '{RepositoryLayout.Root}/packaging/protos.sh' proto
            """);
        return place;
    }

    public static string LockdCommand(NodeDefinition node) => $"'{string.Join("' '", node.Lockd())}'";

    /// <summary>The one code block of a page that contains this text, with the test's own paths and address.</summary>
    public string Example(string page, string text, string memberSocket = "members.sock") => Block()
        .Matches(File.ReadAllText(Path.Combine(RepositoryLayout.Root, "docs", page)))
        .Select(block => block.Groups[1].Value)
        .Single(block => block.Contains(text, StringComparison.Ordinal))
        .Replace("/usr/share/clusterd/proto", this["proto"], StringComparison.Ordinal)
        .Replace("/run/lockd", _folder.Path, StringComparison.Ordinal)
        .Replace("/etc/lockd", this["lockd"], StringComparison.Ordinal)
        .Replace("/run/cluster/members.sock", memberSocket, StringComparison.Ordinal)
        .Replace("10.0.0.1:7400", $"127.0.0.1:{_port}", StringComparison.Ordinal)
        .Replace("10.0.0.2:7400", $"127.0.0.2:{_port}", StringComparison.Ordinal)
        .Replace("10.0.0.2", "127.0.0.2", StringComparison.Ordinal)
        .Replace("10.0.0.1", "127.0.0.1", StringComparison.Ordinal);

    public Script Start(string commands)
    {
        _scripts.Add(new Script(_folder.Path, commands));
        return _scripts[^1];
    }

    /// <summary>Runs commands that must succeed.</summary>
    public async Task<string> RunAsync(string commands)
    {
        Script script = Start(commands);
        Assert.True(await script.ExitAsync() == 0, $"{commands}\n{script}");
        return script.ToString();
    }

    /// <summary>Starts a node's lockd, whose process id is then in the file <c>NODE.pid</c>.</summary>
    public async Task<Script> StartLockdAsync(NodeDefinition node, string options)
    {
        Script lockd = Start($"""
            echo $$ >{node.Name}.pid
            exec {LockdCommand(node)} {options}
            """);
        await lockd.UntilAsync("ready");
        return lockd;
    }

    public void Dispose()
    {
        _scripts.ForEach(script => script.Dispose());
        _folder.Dispose();
    }

    [GeneratedRegex(@"^```\w*\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
