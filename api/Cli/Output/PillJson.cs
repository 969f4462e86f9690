using System.Text.Json;
using Cluster.Fencing.PoisonPill;

namespace Cluster.Api.Cli.Output;

/// <summary>What stands on a poison-pill device, for programs.</summary>
internal static class PillJson
{
    public static string Of(PillDiskReport report) => JsonLine.Of(json =>
    {
        json.WriteString("device", report.Path);
        json.WriteString("cluster", report.Cluster);
        json.WriteString("set", report.Set);
        json.WriteNumber("index", report.Index);
        json.WriteNumber("count", report.Count);
        json.WriteNumber("readTimeoutMs", (long)report.ReadTimeout.TotalMilliseconds);
        JsonLine.WriteArray(json, "slots", report.Slots, Write);
    });

    private static void Write(Utf8JsonWriter json, PillSlotReport slot)
    {
        json.WriteNumber("slot", slot.Slot);
        json.WriteBoolean("damaged", slot.OwnerDamaged);
        json.WriteString("node", slot.Node);
        json.WriteNumber("life", slot.Life);
        json.WriteNumber("guardMs", (long)slot.Guard.TotalMilliseconds);
        json.WriteNumber("read", slot.Read);
        json.WriteStartObject("message");
        json.WriteBoolean("damaged", slot.MessageDamaged);
        json.WriteString("action", Words.Of(slot.Action));
        json.WriteNumber("life", slot.For);
        json.WriteNumber("sequence", slot.Sequence);
        json.WriteString("sender", slot.Sender);
        json.WriteEndObject();
    }
}
