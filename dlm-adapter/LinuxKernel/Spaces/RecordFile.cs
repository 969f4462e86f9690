using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>Keeps the <see cref="ControllerRecord"/>. It is never synced: it describes a kernel, and ends with it.</summary>
internal sealed partial class RecordFile(string folder)
{
    private readonly string _path = Path.Combine(folder, "spaces.json");

    /// <summary>A record that can't be read counts as empty, so that no lock space is adopted with it.</summary>
    public ControllerRecord Load()
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(_path), Json.Default.ControllerRecord) ?? ControllerRecord.Empty;
        }
        catch (Exception e) when (e is FileNotFoundException or JsonException)
        {
            return ControllerRecord.Empty;
        }
    }

    public void Save(ControllerRecord record)
    {
        File.WriteAllBytes($"{_path}.new", JsonSerializer.SerializeToUtf8Bytes(record, Json.Default.ControllerRecord));
        File.Move($"{_path}.new", _path, overwrite: true);
    }

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        UseStringEnumConverter = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(ControllerRecord))]
    private sealed partial class Json : JsonSerializerContext;
}
