using System.Collections.Concurrent;
using System.Text.Json;
using System.Xml;
using Cluster.Api.Contract;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Supervision;

/// <summary>Answers whether this node could run a service. It starts nothing, and runs agents only for their metadata.</summary>
internal sealed class ServiceReviewer(ResourcePrograms programs)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    // A daemon whose question has timed out asks again, and then finds the metadata read.
    private readonly ConcurrentDictionary<(string Path, DateTime Written), Task<string?>> _metadata = new();

    /// <summary>Answers a <see cref="ServiceSpec"/> with a <see cref="ServiceReview"/>, both as JSON.</summary>
    public string Answer(string question)
    {
        ServiceSpec? spec = JsonSerializer.Deserialize(question, ApiJson.Default.ServiceSpec);

        // The client library calls this on the thread pool, and has no asynchronous form.
        ServiceReview[] parts = Task.WhenAll((spec?.Resources ?? []).Select(ReviewAsync)).GetAwaiter().GetResult();
        var review = new ServiceReview(
            [.. parts.SelectMany(part => part.Errors)],
            [.. parts.SelectMany(part => part.Warnings)],
            [.. parts.SelectMany(part => part.Resources)])
        {
            Unique = [.. parts.SelectMany(part => part.Unique ?? []).Distinct()],
        };
        return JsonSerializer.Serialize(review, ApiJson.Default.ServiceReview);
    }

    private async Task<ServiceReview> ReviewAsync(ResourceSpec resource)
    {
        List<string> errors = [];
        List<string> warnings = [];
        ResourceSpec advised = resource;
        UniqueParameter[]? unique = null;
        try
        {
            if (resource.Agent is { } agent)
            {
                OcfMetadata? metadata = await ReadMetadataAsync(programs.PathOf(agent), errors).ConfigureAwait(false);
                metadata?.Judge(resource, errors, warnings);
                advised = metadata?.Advise(resource) ?? resource;
                unique = metadata?.UniqueOf(agent);
            }
            else if (resource.Unit is { } unit)
            {
                await UnitReview.JudgeAsync(unit, programs, errors, warnings).ConfigureAwait(false);
            }
            else
            {
                string[] files = [resource.Start?[0] ?? "", resource.Stop?[0] ?? "", resource.Check?[0] ?? ""];
                errors.AddRange(files.Distinct().Where(file => !IsProgram(file)).Select(file => $"{file} is no executable file"));
            }

            programs.SecretsOf(resource);
        }
        catch (FenceConfigurationException error)
        {
            errors.Add(error.Message.TrimEnd('.'));
        }

        return new ServiceReview(
            [.. errors.Select(text => $"{resource.Name}: {text}")],
            [.. warnings.Select(text => $"{resource.Name}: {text}")],
            [advised])
        {
            Unique = unique,
        };
    }

    private async Task<OcfMetadata?> ReadMetadataAsync(string path, List<string> errors)
    {
        if (!IsProgram(path))
        {
            errors.Add($"{path} is not installed; check the name, install resource-agents, or leave the node out of 'nodes'");
            return null;
        }

        (string Path, DateTime Written) key = (path, File.GetLastWriteTimeUtc(path));
        string? xml = await _metadata.GetOrAdd(key, _ => programs.OutputOfAsync(path, ["meta-data"], s_timeout))
            .ConfigureAwait(false);
        try
        {
            return new OcfMetadata(xml ?? "");
        }
        catch (XmlException)
        {
            _metadata.TryRemove(key, out _);
            errors.Add($"'{path} meta-data' prints no OCF metadata; run it to see why");
            return null;
        }
    }

    private static bool IsProgram(string path) =>
        File.Exists(path) && (File.GetUnixFileMode(path) & UnixFileMode.UserExecute) != 0;
}
