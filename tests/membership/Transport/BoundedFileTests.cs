using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;

namespace Cluster.Transport.Tests;

public sealed class BoundedFileTests : IDisposable
{
    private static readonly FileLimit s_small = new("a test", 1024, AllowsPipe: true);
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_open_file_is_read_at_any_position()
    {
        File.WriteAllBytes(_folder["a"], [1, 2, 3]);
        using FileStream file = BoundedFile.Open(_folder["a"], s_small);
        byte[] read = new byte[1];

        Assert.Equal((1, 3), (RandomAccess.Read(file.SafeFileHandle, read, 2), read[0]));
        file.Position = 1;
        Assert.Equal(2, file.ReadByte());
    }

    [Fact]
    public void A_file_is_read_up_to_its_limit_and_not_beyond()
    {
        string full = _folder.Secret("a", new string('x', 1024));
        Assert.Equal(1024, BoundedFile.ReadText(full, s_small, out UnixFileMode mode).Length);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);
        Assert.EndsWith("the limit for a test is 1 KiB.", Refusal(_folder.Secret("b", new string('x', 1025)), s_small));
        Assert.Throws<IOException>(() => BoundedFile.Open(_folder["b"], s_small));
        Assert.Equal(["a", "", "b"], BoundedFile.ReadLines(_folder.Secret("c", "a\r\n\nb\n"), s_small));
    }

    [Fact]
    public void What_is_no_file_is_refused_without_waiting()
    {
        Assert.Equal(0, mkfifo(Encoding.UTF8.GetBytes(_folder["pipe"] + '\0'), 0x180));
        Assert.Contains("is a pipe that no process has written to", Refusal(_folder["pipe"], s_small));
        Assert.Contains("is a pipe, not a regular file", Refusal(_folder["pipe"], FileLimit.Secret));
        Assert.Contains("is a folder", Refusal(_folder.Path, s_small));
        Assert.Contains("is a device", Refusal("/dev/zero", s_small));
        Assert.Contains("'~'", Assert.Throws<FileNotFoundException>(() => BoundedFile.ReadText(_folder["~/a"], s_small)).Message);
    }

    [Theory]
    [InlineData(5, true, null)]
    [InlineData(2000, false, "too large")]
    [InlineData(5, false, "did not finish")]
    public void A_pipe_is_read_within_the_limits_of_size_and_time(int bytes, bool ends, string? refusal)
    {
        using var writer = new AnonymousPipeServerStream(PipeDirection.Out);
        using SafeHandle reader = writer.ClientSafePipeHandle;
        string path = $"/proc/self/fd/{reader.DangerousGetHandle()}";
        writer.Write(Encoding.ASCII.GetBytes(new string('x', bytes)));
        if (ends)
        {
            writer.SafePipeHandle.Dispose();
            Assert.Equal("xxxxx", BoundedFile.ReadText(path, s_small));
        }
        else
        {
            Assert.Contains(refusal!, Refusal(path, s_small with { PipeTimeout = TimeSpan.Zero }));
        }
    }

    private static string Refusal(string path, FileLimit limit) =>
        Assert.Throws<IOException>(() => BoundedFile.ReadText(path, limit)).Message;

    [DllImport("libc")]
    private static extern int mkfifo(byte[] path, uint mode);
}
