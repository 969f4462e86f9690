using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>
/// Keeps the <see cref="ControllerRecord"/> as JSON that ends with a NUL. It is never synced: it describes a kernel, and ends
/// with it. Two files of reserved size take turns, because a full /run must not end the controller and get the node fenced.
/// </summary>
internal sealed partial class RecordFile(string folder)
{
    private const int ReservedBytes = 512 << 10;

    private readonly string _path = Path.Combine(folder, "spaces");
    private byte[] _saved = [];

    /// <summary>A record that can't be read counts as empty, so that no lock space is adopted with it.</summary>
    public ControllerRecord Load()
    {
        try
        {
            ReadOnlySpan<byte> content = File.ReadAllBytes(_path);
            content = content[..Math.Max(content.IndexOf((byte)0), 0)];
            return JsonSerializer.Deserialize(content, Json.Default.ControllerRecord) ?? ControllerRecord.Empty;
        }
        catch (Exception e) when (e is FileNotFoundException or JsonException)
        {
            return ControllerRecord.Empty;
        }
    }

    public void Save(ControllerRecord record)
    {
        byte[] content = [.. JsonSerializer.SerializeToUtf8Bytes(record, Json.Default.ControllerRecord), 0];
        if (content.AsSpan().SequenceEqual(_saved))
        {
            return;
        }

        string spare = $"{_path}.spare";
        Write(_path, []);
        Write(spare, content);
        if (KernelCalls.Exchange(spare, _path) is not 0 and int errno)
        {
            throw KernelCalls.Failure($"replace {_path}", errno);
        }

        _saved = content;
    }

    private static void Write(string path, byte[] content)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        if (RandomAccess.GetLength(file) is < ReservedBytes and long length)
        {
            RandomAccess.Write(file, new byte[ReservedBytes - length], length);
        }

        RandomAccess.Write(file, content, 0);
    }

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        UseStringEnumConverter = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(ControllerRecord))]
    private sealed partial class Json : JsonSerializerContext;
}
