using System.Text;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>An event of the kernel about one of its objects. <c>Name</c> is the object's folder in sysfs.</summary>
internal sealed record Uevent(string Action, string Subsystem, string Name, uint ReleaseRecover)
{
    /// <summary>Reads a datagram of NUL-terminated <c>KEY=value</c> strings.</summary>
    public static Uevent Parse(ReadOnlySpan<byte> datagram)
    {
        string[] fields = Encoding.Latin1.GetString(datagram).Split('\0');
        string Value(string key) =>
            Array.Find(fields, field => field.StartsWith(key, StringComparison.Ordinal))?[key.Length..] ?? "";

        return new Uevent(
            Value("ACTION="),
            Value("SUBSYSTEM="),
            Value("DEVPATH=").Split('/')[^1],
            uint.TryParse(Value("RELEASE_RECOVER="), out uint value) ? value : 0);
    }

    /// <summary>Null unless it is about a lock space: GFS2 sends online and offline events of its own.</summary>
    public Input? ToInput() => (Subsystem, Action) switch
    {
        ("dlm", "online") => new Input.Online(Name),
        ("dlm", "offline") => new Input.Offline(Name, ReleaseRecover),
        ("dlm", "remove") => new Input.Removed(Name),
        _ => null,
    };
}
