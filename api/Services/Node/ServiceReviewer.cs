using System.Collections.Concurrent;
using System.Text.Json;
using System.Xml;
using Cluster.Api.Contract;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Fencing;

namespace Cluster.Api.Supervision;

/// <summary>Answers whether this node could run a service. It starts nothing.</summary>
internal sealed class ServiceReviewer(ResourcePrograms programs)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    // A daemon may ask only five times, for 2 s each. So equal questions share one review, whose validations end in time.
    private static readonly TimeSpan s_validationTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_late = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan s_lateAnswerLife = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, Lazy<Task<string>>> _answers = new();
    private readonly ConcurrentDictionary<(string Path, DateTime Written), Task<string?>> _metadata = new();

    /// <summary>Answers a <see cref="ServiceSpec"/> with a <see cref="ServiceReview"/>, both as JSON.</summary>
    /// <remarks>The pool replaces a thread that waits for a task. One that waits for a lock would starve the review.</remarks>
    public string Answer(string question) => _answers
        .GetOrAdd(question, key => new Lazy<Task<string>>(() => Task.Run(() => AnswerOnce(key)))).Value.GetAwaiter().GetResult();

    private string AnswerOnce(string question)
    {
        MonotonicTime began = BootTime.Now;
        try
        {
            return question.StartsWith(ServicePlan.Question, StringComparison.Ordinal)
                ? CopySearch.Answer(question, programs)
                : Review(question, began + s_validationTime);
        }
        finally
        {
            // A late answer may fall between two of the daemon's questions.
            _ = ForgetAsync(question, BootTime.Now - began > s_late ? s_lateAnswerLife : TimeSpan.Zero);
        }
    }

    private async Task ForgetAsync(string question, TimeSpan delay)
    {
        await Task.Delay(delay).ConfigureAwait(false);
        _answers.TryRemove(question, out _);
    }

    private string Review(string question, MonotonicTime deadline)
    {
        ServiceSpec? spec = JsonSerializer.Deserialize(question, ApiJson.Default.ServiceSpec);
        ResourceSpec[] resources = [.. spec?.Resources ?? []];

        // The client library calls this on the thread pool, and has no asynchronous form.
        ServiceReview[] parts =
            Task.WhenAll(resources.Select((each, at) => ReviewAsync(each, resources[..at], deadline))).GetAwaiter().GetResult();
        var review = new ServiceReview(
            [.. parts.SelectMany(part => part.Errors)],
            [.. parts.SelectMany(part => part.Warnings), .. (spec?.Conditions ?? []).SelectMany(ConditionChecker.WarningsOf)],
            [.. parts.SelectMany(part => part.Resources)])
        {
            Unique = [.. parts.SelectMany(part => part.Unique ?? []).Distinct()],
            TiedUnits = [.. parts.SelectMany(part => part.TiedUnits ?? []).Distinct()],
            Overrulable = [.. parts.SelectMany(part => part.Overrulable ?? [])],
            Rejected = parts.Any(part => part.Rejected),
        };
        return JsonSerializer.Serialize(review, ApiJson.Default.ServiceReview);
    }

    private async Task<ServiceReview> ReviewAsync(ResourceSpec resource, ResourceSpec[] earlier, MonotonicTime deadline)
    {
        List<string> errors = [];
        List<string> warnings = [];
        List<string> starters = [];
        ResourceSpec advised = resource;
        UniqueParameter[]? unique = null;
        string[]? tied = null;
        bool isRejected = false;
        try
        {
            if (resource.Agent is { } agent)
            {
                OcfMetadata? metadata = await ReadMetadataAsync(programs.PathOf(agent), errors).ConfigureAwait(false);
                metadata?.Judge(resource, errors, warnings);
                advised = metadata?.Advise(resource) ?? resource;
                unique = metadata?.UniqueOf(agent);
                isRejected = errors.Count == 0 && metadata?.Offers(AgentValidation.Verb) == true
                    && await AgentValidation.RejectsAsync(advised, earlier, programs, deadline - BootTime.Now, warnings)
                        .ConfigureAwait(false);
            }
            else if (resource.Unit is { } unit)
            {
                SystemdUnit? loaded = await UnitReview.JudgeAsync(unit, programs, errors, warnings, starters)
                    .ConfigureAwait(false);
                advised = loaded is null ? resource : UnitReview.Advise(loaded, resource);
                tied = loaded?.Tied.ToArray();
            }
            else
            {
                string[] files = [resource.Start?[0] ?? "", resource.Stop?[0] ?? "", resource.Check?[0] ?? ""];
                errors.AddRange(files.Distinct().Where(file => KernelCheck.DiskOf(file, earlier) is null && !IsProgram(file))
                    .Select(file => $"{file} is no executable file"));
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
            TiedUnits = tied,
            Overrulable = [.. starters.Select(text => $"{resource.Name}: {text}")],
            Rejected = isRejected,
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
