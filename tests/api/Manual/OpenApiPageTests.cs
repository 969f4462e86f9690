using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Compares <c>docs/reference/openapi.json</c> with the server; <c>CLUSTER_GOLDEN=write</c> rewrites it.</summary>
public sealed class OpenApiPageTests
{
    private static readonly JsonWriterOptions s_readable = new()
    {
        Indented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The fixture's port and socket path differ on every run, so a document that names either fails here.</summary>
    [Fact]
    public async Task The_manual_holds_the_served_document()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string served = Format(await api.GetAsync("/openapi/v1.json"));
        string path = Path.Combine(RepositoryLayout.Root, "docs", "reference", "openapi.json");
        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            await File.WriteAllTextAsync(path, served);
        }

        string kept = await File.ReadAllTextAsync(path);
        int line = served.AsSpan(0, served.AsSpan().CommonPrefixLength(kept)).Count('\n') + 1;
        Assert.True(served == kept, $"{path}:{line} differs from GET /openapi/v1.json: rewrite it with CLUSTER_GOLDEN=write");
    }

    private static string Format(JsonElement document)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, s_readable))
        {
            document.WriteTo(writer);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan) + "\n";
    }
}
