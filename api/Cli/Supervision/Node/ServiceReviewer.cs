using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Xml;
using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Linux;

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
            [.. parts.SelectMany(part => part.Resources)]);
        return JsonSerializer.Serialize(review, ApiJson.Default.ServiceReview);
    }

    private async Task<ServiceReview> ReviewAsync(ResourceSpec resource)
    {
        List<string> errors = [];
        List<string> warnings = [];
        ResourceSpec advised = resource;
        try
        {
            if (resource.Agent is { } agent)
            {
                OcfMetadata? metadata = await ReadMetadataAsync(programs.PathOf(agent), errors).ConfigureAwait(false);
                metadata?.Judge(resource, errors, warnings);
                advised = metadata?.Advise(resource) ?? resource;
            }
            else if (resource.Unit is { } unit)
            {
                await ReviewUnitAsync(unit, errors).ConfigureAwait(false);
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
            [advised]);
    }

    private async Task<OcfMetadata?> ReadMetadataAsync(string path, List<string> errors)
    {
        if (!IsProgram(path))
        {
            errors.Add($"{path} is not installed; check the name, install resource-agents, or leave the node out of 'nodes'");
            return null;
        }

        (string Path, DateTime Written) key = (path, File.GetLastWriteTimeUtc(path));
        string? xml = await _metadata.GetOrAdd(key, _ => OutputOfAsync(path, "meta-data")).ConfigureAwait(false);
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

    private async Task ReviewUnitAsync(string unit, List<string> errors)
    {
        string systemctl = programs.Find(ResourcePrograms.Systemctl);
        string? output = await OutputOfAsync(systemctl, "show", "--property=LoadState,UnitFileState", "--", unit)
            .ConfigureAwait(false);
        HashSet<string> lines = [.. (output ?? "").Split('\n')];
        if (!lines.Contains("LoadState=loaded"))
        {
            errors.Add($"systemd can't load the unit {unit}; check the name, or leave the node out of 'nodes'");
        }
        else if (lines.Contains("UnitFileState=enabled"))
        {
            errors.Add($"{unit} is enabled, so each boot would start a second copy; run 'systemctl disable {unit}'");
        }
    }

    /// <returns>Null if the program has failed.</returns>
    private async Task<string?> OutputOfAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments);
        foreach ((string name, string value) in programs.Variables())
        {
            start.Environment[name] = value;
        }

        try
        {
            (int ExitCode, string Output, string Error)? result =
                await ChildProcess.RunAsync(start, "", s_timeout, killTree: true).ConfigureAwait(false);
            return result is { ExitCode: 0 } ? result.Value.Output : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    private static bool IsProgram(string path) =>
        File.Exists(path) && (File.GetUnixFileMode(path) & UnixFileMode.UserExecute) != 0;
}
