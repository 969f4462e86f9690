using Cluster.Fencing.PlugInHost;

namespace Cluster.Fencing.PlugIns.Tests;

/// <summary>What is found in a folder of plug-ins, and what is refused.</summary>
public sealed class PlugInFolderTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_sample_of_the_documentation_is_found()
    {
        PlugInFiles.Install(_folder.Path, "acme");
        Assert.Equal("acme-socket", Assert.Single(PlugInFolder.Load(_folder.Path)).AgentType);
    }

    [Fact]
    public void A_folder_that_is_not_there_is_told() =>
        Assert.Contains("does not exist", Refusal(Path.Combine(_folder.Path, "none")), StringComparison.Ordinal);

    [Fact]
    public void An_empty_folder_has_no_plug_ins() => Assert.Empty(PlugInFolder.Load(_folder.Path));

    [Fact]
    public void A_plug_in_without_its_assembly_is_told()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "acme"));
        Assert.Contains("has no acme.dll", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_no_assembly_is_told()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "acme"));
        File.WriteAllText(Path.Combine(_folder.Path, "acme", "acme.dll"), "not an assembly");
        Assert.Contains("not a .NET assembly", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_assembly_without_a_plug_in_is_told()
    {
        PlugInFiles.Install(_folder.Path, "other", typeof(Assert).Assembly.Location);
        Assert.Contains("no public class with a parameterless constructor", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_plug_in_that_everybody_may_write_is_not_trusted()
    {
        string installed = PlugInFiles.Install(_folder.Path, "acme");
        File.SetUnixFileMode(installed, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherWrite | UnixFileMode.OtherRead);
        string refusal = Refusal();
        Assert.Contains("not trusted", refusal, StringComparison.Ordinal);
        Assert.Contains("chmod o-w", refusal, StringComparison.Ordinal);
    }

    private string Refusal(string? folder = null) => Assert.Throws<FenceConfigurationException>(() => PlugInFolder.Load(folder ?? _folder.Path)).Message;
}
