using System.Text;
using System.Text.Json;
using Cluster.Api.Cli.Import;
using static Cluster.Api.Cli.Tests.Imported;

namespace Cluster.Api.Cli.Tests;

/// <summary>The files that <c>clusterctl import</c> reads and writes, and bad input.</summary>
public sealed class ImportCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Terminal _terminal = new("unix:/nonexistent");

    public static TheoryData<string, string, string> BadInput => new()
    {
        { "--corosync", "totem {\nversion: 2\n", ":1: this section is never closed" },
        { "--corosync", "totem {\n}\n}\n", ":3: this '}' closes no section" },
        { "--corosync", "nodelist {\nnode { name: n1 }\n}\n", ":2: a section begins" },
        { "--corosync", string.Concat(Enumerable.Repeat("a {\n", 9)), ":9: sections are nested more than 8 deep" },
        { "--corosync", Corosync(1, "two_node: 1 # yes"), ":12: 'quorum.two_node' must be a whole number" },
        { "--corosync", Corosync(2).Replace("nodeid: 2", "nodeid: 1", StringComparison.Ordinal), ":10: node n2 needs an id" },
        { "--corosync", "", ": is empty" },
        { "--corosync", "\0", ": is not a text file" },
        { "--cib", "<cib>\n<nvpair value=\"a&hunter2;\"/></cib>", ":2: not well-formed XML" },
        { "--cib", "\n<!DOCTYPE cib [<!ENTITY a \"hunter2\">]><cib/>", ":2: a CIB has no DTD" },
        { "--cib", string.Concat(Enumerable.Repeat("<a>", 65)), ":1: elements are nested more than 64 deep" },
        { "--cib", "<resources/>", ":1: this is not a whole CIB" },
        { "--pcs", "\npcs stonith create d fence_apc 'password=hunter2", ":2: a quote is never closed" },
        { "--pcs", "pcs stonith create d fence_apc \\\n password=my hunter2", ":2: expected NAME=VALUE" },
        { "--pcs", "pcs stonith create d fence_apc \\ \n password=hunter2", ":1: nothing but a new line" },
        { "--pcs", "pcs stonith create d fence_apc password=$hunter2", ":1: a value holds '$'" },
        { "--pcs", "pcs stonith update d password=hunter2", ":1: this command is incomplete, or not one" },
        { "--pcs", "pcs stonith level add 10 n1 d", ":1: a fencing level needs an index from 1 to 9" },
        { "--pcs", "Resource: d (class=stonith type=fence_apc)", ":1: this is no pcs command" },
        { "--pcs", "Warning: Only 'text' output format is supported for stonith levels", ":1: pcs warns here" },
        { "--dlm", "device a fence_apc\nconnect b node=1 password=hunter2", ":2: this line names another device" },
        { "--dlm", "device a fence_apc password=my hunter2", ":1: expected NAME=VALUE" },
        { "--pcs", "\n", ": is empty" },
        { "--sbd", "", ": is empty" },
        { "--sbd", "\nSBD_DEVICE=\"/dev/none", ":2: expected NAME=VALUE" },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(BadInput))]
    public async Task Bad_input_is_refused_with_its_file_line_and_cause(string option, string text, string error)
    {
        await File.WriteAllTextAsync(_folder["in"], text);

        Assert.Equal(ExitCode.Usage, await ImportAsync(option, _folder["in"]));
        Assert.StartsWith(_folder["in"] + error, _terminal.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", _terminal.Error + _terminal.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["out"]));
    }

    [Fact]
    public async Task A_file_beyond_the_limit_is_refused()
    {
        await File.WriteAllTextAsync(_folder["in"], new string('#', (ImportFiles.MaxTextKib * 1024) + 1));

        Assert.Equal(ExitCode.Usage, await ImportAsync("--dlm", _folder["in"]));
        Assert.Contains("the limit for this kind of file is 1 MiB", _terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_are_found_at_their_usual_places_and_secrets_are_private()
    {
        Put("root/etc/corosync/corosync.conf", Fixture("corosync.conf"));
        Put("root/var/lib/pacemaker/cib/cib.xml", Fixture("cib.xml").Replace("old-secret", "lrm://", StringComparison.Ordinal));
        Put("root/var/lib/pacemaker/lrm/secrets/bmc-n2/passwd", "hunter2\n");
        Put("root/etc/sysconfig/sbd", Fixture("sbd"));

        Assert.Equal(0, await ImportAsync("--root", _folder["root"], "--json"));

        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.Equal("hunter2", await File.ReadAllTextAsync(_folder["out/secrets/bmc-n2"]));
        Assert.Equal(owner, File.GetUnixFileMode(_folder["out/secrets/bmc-n2"]));
        Assert.Equal(owner | UnixFileMode.UserExecute, File.GetUnixFileMode(_folder["out/secrets"]));
        Assert.Contains("\npoisonPill:", await File.ReadAllTextAsync(_folder["out/cluster.yaml"]), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", _terminal.Out, StringComparison.Ordinal);
        using JsonDocument report = JsonDocument.Parse(_terminal.Out);
        Assert.Contains(
            report.RootElement.GetProperty("notes").EnumerateArray(),
            note => (note.GetProperty("kind").GetString(), note.GetProperty("subject").GetString())
                is ("not-carried-over", "primitive web"));
    }

    [Fact]
    public async Task Nothing_is_overwritten()
    {
        Put("out/cluster.yaml", "mine");

        Assert.Equal(ExitCode.Refused, await ImportAsync("--corosync", Path.Combine(Fixtures, "corosync.conf")));
        Assert.Equal("mine", await File.ReadAllTextAsync(_folder["out/cluster.yaml"]));
        Assert.Single(Directory.GetFileSystemEntries(_folder["out"]));
    }

    [Fact]
    public async Task Files_that_were_saved_on_Windows_give_the_same_result()
    {
        await File.WriteAllTextAsync(_folder["corosync"], Fixture("corosync.conf").ReplaceLineEndings("\r\n"), Encoding.UTF8);
        await File.WriteAllTextAsync(_folder["pcs"], Fixture("stonith.txt").ReplaceLineEndings("\r\n"), Encoding.Unicode);

        Assert.Equal(0, await ImportAsync("--corosync", _folder["corosync"], "--pcs", _folder["pcs"]));
        Assert.Equal(
            ImportYaml.Fencing(new Imported(Fixture("corosync.conf"), pcs: Fixture("stonith.txt")).Result),
            await File.ReadAllTextAsync(_folder["out/fencing.yaml"]));
    }

    [Fact]
    public async Task A_password_that_is_not_UTF_8_is_not_changed_silently()
    {
        await File.WriteAllTextAsync(_folder["pcs"], Script("d fence_apc pcmk_host_list=n1 password=\u00e4"), Encoding.Latin1);

        Assert.Equal(0, await ImportAsync("--pcs", _folder["pcs"]));
        Assert.Contains("'password' is not one line of UTF-8", _terminal.Out, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder["out/secrets"]));
    }

    private Task<int> ImportAsync(params string[] options) => _terminal.RunAsync(["import", .. options, "--out", _folder["out"]]);

    private void Put(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[path])!);
        File.WriteAllText(_folder[path], text);
    }
}
