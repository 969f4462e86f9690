using System.Numerics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Cluster.Tests.Support.Fuzzing;

/// <summary>
/// A target on its own copy of the product, instrumented by SharpFuzz. SharpFuzz is loaded again too: its coverage map and the
/// seeded generator of its branch numbers are static, so searches in one process would otherwise disturb each other.
/// </summary>
internal sealed class TracedCopy : AssemblyLoadContext
{
    private const int MapBytes = 1 << 16;

    private readonly byte[] _hits = GC.AllocateArray<byte>(MapBytes, pinned: true);
    private readonly byte[] _seen = new byte[MapBytes];
    private readonly Dictionary<string, byte[]> _instrumented = [];
    private readonly FieldInfo _previousBranch;

    public unsafe TracedCopy(IFuzzTarget original)
    {
        foreach (IGrouping<Assembly, string> prefixes in original.Traced.GroupBy(each => each.Assembly, each => each.Prefix))
        {
            _instrumented[prefixes.Key.GetName().Name!] = Instrument(prefixes.Key, [.. prefixes]);
        }

        Type trace = CopyOf(typeof(SharpFuzz.Common.Trace));
        void* map = (void*)Marshal.UnsafeAddrOfPinnedArrayElement(_hits, 0);
        trace.GetField(nameof(SharpFuzz.Common.Trace.SharedMem))!.SetValue(null, Pointer.Box(map, typeof(byte*)));
        _previousBranch = trace.GetField(nameof(SharpFuzz.Common.Trace.PrevLocation))!;
        Target = (IFuzzTarget)Activator.CreateInstance(CopyOf(original.GetType()))!;
    }

    public IFuzzTarget Target { get; }

    /// <summary>Edges reached so far. Two edges may share a place in the map and count as one.</summary>
    public int Edges { get; private set; }

    /// <summary>Forgets what has run since the last input.</summary>
    public void BeginInput()
    {
        Array.Clear(_hits);
        _previousBranch.SetValue(null, 0);
    }

    /// <summary>Whether the input took a new edge, or a known one a new number of times, rounded to a power of two.</summary>
    public bool EndInput()
    {
        bool isNew = false;
        for (int at = 0; _hits.AsSpan(at).IndexOfAnyExcept((byte)0) is >= 0 and int gap; at++)
        {
            at += gap;
            byte bucket = (byte)(1 << BitOperations.Log2(_hits[at]));
            Edges += _seen[at] == 0 ? 1 : 0;
            isNew |= (_seen[at] & bucket) == 0;
            _seen[at] |= bucket;
        }

        return isNew;
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string name = assemblyName.Name!;
        if (_instrumented.TryGetValue(name, out byte[]? image))
        {
            return LoadFromStream(new MemoryStream(image));
        }

        // This assembly is shared, because IFuzzTarget must be one type on both sides.
        bool isCopied = name.Split('.')[0] is "Cluster" or "SharpFuzz" && name != typeof(TracedCopy).Assembly.GetName().Name;
        return isCopied ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, name + ".dll")) : null;
    }

    private Type CopyOf(Type type) => LoadFromAssemblyName(type.Assembly.GetName()).GetType(type.FullName!, throwOnError: true)!;

    private byte[] Instrument(Assembly assembly, string[] prefixes)
    {
        string file = Path.GetTempFileName();
        try
        {
            File.Copy(assembly.Location, file, overwrite: true);
            Func<string, bool> isTraced = type => prefixes.Any(prefix => type.StartsWith(prefix, StringComparison.Ordinal));
            object? options = CopyOf(typeof(SharpFuzz.Options)).GetField(nameof(SharpFuzz.Options.Value))!.GetValue(null);
            CopyOf(typeof(SharpFuzz.Fuzzer)).GetMethod(nameof(SharpFuzz.Fuzzer.Instrument))!
                .Invoke(null, [file, isTraced, options]);
            return File.ReadAllBytes(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
