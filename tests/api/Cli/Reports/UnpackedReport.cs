using System.Formats.Tar;
using System.IO.Compression;

namespace Cluster.Api.Cli.Tests.Reports;

internal static class UnpackedReport
{
    /// <summary>Runs the command, and returns the archive's files by name, and what it printed as "output".</summary>
    public static async Task<Dictionary<string, string>> MakeAsync(string endpoint, params string[] options)
    {
        using var folder = new TemporaryFolder();
        Terminal terminal = new(endpoint);
        Assert.True(await terminal.RunAsync(["report", folder["r.tar.gz"], .. options]) == 0, terminal.Error);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(folder["r.tar.gz"]));
        Dictionary<string, string> files = new() { ["output"] = terminal.Out };
        using var tar = new TarReader(new GZipStream(File.OpenRead(folder["r.tar.gz"]), CompressionMode.Decompress));
        while (await tar.GetNextEntryAsync(copyData: true) is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream!);
            files[entry.Name.Split('/', 2)[1]] = await reader.ReadToEndAsync();
        }

        return files;
    }
}
