namespace Cluster.Api.Server.Tests.Support;

/// <summary>The daemon of the release before this one, built from the repository's own history.</summary>
internal static class PreviousBuild
{
    /// <summary>The last commit of that release. To be moved on with each release.</summary>
    private const string Commit = "30d9f8139ee6";

    /// <summary>The highest feature level that it understands.</summary>
    public const int FeatureLevel = 5;

    private static readonly TimeSpan s_buildTime = TimeSpan.FromMinutes(8);

    /// <summary>Builds it into a folder.</summary>
    /// <param name="folder">An empty one.</param>
    /// <returns>Where its programs are; null when there is no history, or it does not reach back so far.</returns>
    public static async Task<string?> MakeAsync(TemporaryFolder folder)
    {
        ProcessResult place = await ProcessRunner.RunAsync("git", ["-C", AppContext.BaseDirectory, "rev-parse", "--show-toplevel"], s_buildTime);
        string root = place.Output.Trim();
        ProcessResult known = await ProcessRunner.RunAsync("git", ["-C", root, "cat-file", "-e", $"{Commit}^{{commit}}"], s_buildTime);
        if (place.ExitCode != 0 || known.ExitCode != 0)
        {
            return null;
        }

        string archive = folder["source.tar"];
        string source = Directory.CreateDirectory(folder["source"]).FullName;
        await RunAsync("git", "-C", root, "archive", "--output", archive, Commit);
        await RunAsync("tar", "-xf", archive, "-C", source);
        string programs = folder["programs"];

        // It keeps its framework, and runs on this checkout's runtime.
        await RunAsync(
            "dotnet", "build", Path.Combine(source, "api", "Server"), "-c", "Release", "-o", programs, "-nologo", "-v", "quiet",
            "-nodeReuse:false", "-p:RunAnalyzers=false", "-p:RollForward=Major");
        return programs;
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_buildTime);
        Assert.True(result.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {result.Output}{result.Error}");
    }
}
