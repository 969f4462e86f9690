using System.Text.Json;

namespace Cluster.Locks.Inspection;

/// <summary>What an operator asks of one member of a lock space.</summary>
public sealed record LockQuestion
{
    /// <summary>The most resources in one answer.</summary>
    public const int MostResources = 500;

    /// <summary>The most <see cref="Locks"/> in one question.</summary>
    public const int MaxLocks = 2000;

    /// <summary>What is asked for.</summary>
    public required LockTopic Topic { get; init; }

    /// <summary>Only the resource of this name.</summary>
    public string? Name { get; init; }

    /// <summary>For orders about orphans and sessions: only those of this process. Null: all orphans, but no session.</summary>
    public int? Process { get; init; }

    /// <summary>For orders about sessions: only the session with this number; null: all sessions of the process.</summary>
    public ulong? Session { get; init; }

    /// <summary>For <see cref="LockTopic.Processes"/>: the ids of the locks.</summary>
    public IReadOnlyList<string>? Locks { get; init; }

    /// <summary>For <see cref="LockTopic.Resources"/>: which of them.</summary>
    public ResourceFilter Filter { get; init; }

    /// <summary>For <see cref="LockTopic.Resources"/>: those after this one, which the answer before named; null: from the first on.</summary>
    public string? After { get; init; }

    /// <summary>For <see cref="LockTopic.Resources"/>: so many at most, 1 to <see cref="MostResources"/>.</summary>
    public int Limit { get; init; } = MostResources;

    /// <summary>The question as it goes to the member.</summary>
    public string ToText() => JsonSerializer.Serialize(this, InspectionJson.Default.LockQuestion);

    /// <summary>Reads a question again.</summary>
    /// <exception cref="FormatException">It is none that this release knows.</exception>
    public static LockQuestion Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, InspectionJson.Default.LockQuestion) ?? throw new FormatException("the query is empty");
        }
        catch (JsonException e)
        {
            throw new FormatException("this release does not support the query; use the tool of the same release", e);
        }
    }
}
