using Cluster.Api.Cli.Setup;

namespace Cluster.Api.Cli.Tests;

/// <summary>A folder in which clusters are set up. Every installation goes below a root in it.</summary>
internal sealed class SetupBench : IDisposable
{
    public const string Password = "hunter2 \"$x";

    public static readonly string[] ThreeNodes = ["prod", "n1=10.0.0.1", "n2=10.0.0.2", "n3=10.0.0.3"];

    public SetupBench() => Daemon = Folder.Script("accept", "#!/bin/sh\ntest -s \"$2\" && test \"$3\" = --check\n");

    /// <summary>The real daemon, which takes a while to start.</summary>
    public static string RealDaemon => Path.Combine(AppContext.BaseDirectory, "clusterd");

    public TemporaryFolder Folder { get; } = new();

    /// <summary>What checks configurations; by default a script that accepts all.</summary>
    public string Daemon { get; set; }

    /// <summary>What a user types at a terminal; null for no terminal.</summary>
    public string? Typed { get; set; }

    public string Piped { get; set; } = "";

    public string[] Ipmi =>
    [
        "--ipmi", "n1=10.0.1.1", "n2=10.0.1.2", "n3=10.0.1.3:6230", "--ipmi-user", "fencer",
        "--ipmi-password-file", Folder.Secret("password", Password + "\n"),
    ];

    public string this[string path] => Folder[path];

    public async Task<ProcessResult> RunAsync(params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        using var input = new StringReader(Typed ?? Piped);
        var console =
            new CliConsole(output, error, input, Typed is not null, false, 240, name => name == "PATH" ? Folder.Path : null);
        int code = await CommandLine.RunAsync(arguments, console).WaitAsync(Eventually.Deadline);
        var result = new ProcessResult(code, output.ToString(), error.ToString());
        Assert.DoesNotContain("hunter2", result.Output + result.Error, StringComparison.Ordinal);
        return result;
    }

    public Task<ProcessResult> InitAsync(string folder, params string[] arguments) =>
        RunAsync(["init", .. arguments, "--out", this[folder], "--clusterd", Daemon]);

    public Task<ProcessResult> InstallAsync(string share, string root, params string[] arguments) =>
        RunAsync(["install", share == "-" ? share : this[share], "--root", this[root], "--clusterd", Daemon, .. arguments]);

    public Share Share(string path) => Setup.Share.Parse(File.ReadAllText(this[path]), path);

    public string Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[path])!);
        return Folder.Secret(path, text);
    }

    /// <summary>Every file below a folder, with its mode, time and text.</summary>
    public string[] Picture(string folder) =>
    [
        .. Directory.EnumerateFiles(this[folder], "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(
                file => $"{file} {File.GetUnixFileMode(file)} {File.GetLastWriteTimeUtc(file).Ticks} {File.ReadAllText(file)}"),
    ];

    public static void Succeeded(ProcessResult result) => Assert.True(result.ExitCode == 0, result.Output + result.Error);

    public static void Failed(ProcessResult result, int code, string message)
    {
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
        Assert.Equal(code, result.ExitCode);
    }

    public void Dispose() => Folder.Dispose();
}
