using Cluster.Transport.Security;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Transport.Tests.Security;

public sealed class FilesInUseTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);
    private readonly List<string?> _told = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Changed_files_are_used_and_unusable_ones_change_nothing_and_are_told_once()
    {
        File.WriteAllText(_folder["number"], "1");
        FilesInUse<int> number = new([_folder["number"]], static texts => int.TryParse(texts[0], out int value) ? value : throw new CertificateException("no number"), time: _clock)
        {
            Changed = _told.Add,
        };
        Assert.Equal(1, number.Current);
        Assert.Equal(2, Later("2"));
        Assert.Equal(2, Later("x"));

        // Perhaps another file was about to be replaced, too: it is told when that lasts.
        Assert.Equal([null], _told);
        Assert.Equal(2, Later("x"));
        Assert.Equal(2, Later("x"));
        Assert.Equal([null, "no number"], _told);
        Assert.Equal(3, Later("3"));
        Assert.Equal([null, "no number", null], _told);

        int Later(string text)
        {
            File.WriteAllText(_folder["number"], text);
            _clock.Advance(TimeSpan.FromSeconds(1.1));
            return number.Current;
        }
    }
}
