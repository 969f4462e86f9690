using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Packages;

/// <summary>The NuGet packages in a folder outside the checkout, and beside them a place for projects that use them.</summary>
public sealed class LocalFeed : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private readonly TemporaryFolder _folder = new();

    internal string[] Packages { get; private set; } = [];

    internal string this[string name] => _folder[name];

    public async ValueTask InitializeAsync()
    {
        await RunAsync(RepositoryLayout.Packages is { } built
            ? $"mkdir feed && cp '{built}'/*nupkg feed/"
            : $"'{RepositoryLayout.Root}/cluster' package --only nuget --out '{_folder["feed"]}'");
        Packages = Directory.GetFiles(_folder["feed"], "*.nupkg");

        // Packages of others come from the cache that the build has filled. Ours must not get into it, where they would go stale.
        string cache = (await RunAsync("dotnet nuget locals global-packages --list")).Split(": ")[1].Trim();
        await File.WriteAllTextAsync(_folder["nuget.config"], $"""
            <configuration>
              <packageSources><clear /><add key="ours" value="feed" /><add key="others" value="{cache}" /></packageSources>
            </configuration>
            """);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return default;
    }

    public void Dispose()
    {
        if (Directory.Exists(_folder.Path))
        {
            _folder.Dispose();
        }
    }

    /// <summary>Runs dotnet commands with a package cache of their own.</summary>
    internal Task<string> UseAsync(string commands) => RunAsync($"export NUGET_PACKAGES=$PWD/cache\n{commands}");

    private async Task<string> RunAsync(string commands)
    {
        ProcessResult result = await ProcessRunner.RunAsync(
            "sh", ["-ec", $"export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1; cd '{_folder.Path}'\n{commands}"], s_limit);
        Assert.True(result.ExitCode == 0, $"{commands}\n{result.Output}{result.Error}");
        return result.Output;
    }
}
