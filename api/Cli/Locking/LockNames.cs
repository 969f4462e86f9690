using System.Text;
using System.Text.Unicode;
using Cluster.Locks;
using Cluster.Locks.Contract.Coordination;

namespace Cluster.Api.Cli.Locking;

/// <summary>The resource for a name on the command line. All releases must agree on it, so it never changes.</summary>
internal static class LockNames
{
    private const char Replacement = '\uFFFD';

    public static string ResourceOf(string name)
    {
        // The runtime has replaced what is not UTF-8, which would make different names the same.
        if (name.Contains(Replacement) && BytesOf(name) is { } bytes && !Utf8.IsValid(bytes))
        {
            name = string.Concat(bytes.Select(each => (char)(each < 0x80 ? each : 0xDC00 + each)));
        }

        return ResourceName.TryCreate(name, out _) ? name : ResourceNames.For(name);
    }

    // Decoders differ in how many characters they make of a broken sequence.
    private static byte[]? BytesOf(string name) => Array.Find(
        OwnProcess.Arguments(),
        each => Encoding.UTF8.GetString(each) is var text
            && text.Contains(Replacement)
            && text.Where(char.IsAscii).SequenceEqual(name.Where(char.IsAscii)));
}
