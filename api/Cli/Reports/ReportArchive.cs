using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Reports;

/// <summary>Writes a report as a compressed tar file with one folder.</summary>
internal sealed class ReportArchive(Stream target, string folder) : IDisposable
{
    private readonly TarWriter _tar = new(new GZipStream(target, CompressionLevel.Optimal, leaveOpen: true));

    public void Add(string name, IEnumerable<string> lines) => Add(Words.Lines(lines), [name]);

    public void Add(NodePart part, CliConsole console)
    {
        foreach ((string name, string text) in part.Document.Files)
        {
            Add(name.EndsWith(".json", StringComparison.Ordinal) ? JsonText.Indented(text) : text, ["nodes", part.Name, name]);
        }

        Add(Words.Lines(part.Document.Log.Select(line => MergedTimeline.Line(part.Name, line))), ["nodes", part.Name, "log.txt"]);
        if (part.Read("status.json", ApiJson.Default.ClusterDocument) is { } status)
        {
            using var screen = new StringWriter();
            StatusScreen.Write((console with { Out = screen, Colours = false, Width = 160 }).Rich(), status, inFull: true);
            Add(screen.ToString(), ["nodes", part.Name, "status.txt"]);
        }
    }

    public void Dispose() => _tar.Dispose();

    private void Add(string text, string[] path)
    {
        // The names come from other machines, and must not lead out of the folder.
        string name = string.Join('/', path.Prepend(folder).Select(each => each.Replace('/', '_').TrimStart('.')));
        using var content = new MemoryStream(Encoding.UTF8.GetBytes($"{text.TrimEnd()}\n"));
        _tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content, Mode = PrivateFiles.OwnerOnly });
    }
}
