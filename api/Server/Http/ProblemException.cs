using Cluster.Api.Contract;

namespace Cluster.Api.Server.Http;

/// <summary>A problem to be answered, thrown wherever it is noticed and written by <see cref="ProblemMiddleware"/>.</summary>
internal sealed class ProblemException(ProblemKind kind, string detail) : Exception(detail)
{
    public int Status => kind.Status;

    public string Type => kind.Type;

    public string Title => kind.Title;

    /// <summary>Seconds after which a repetition makes sense.</summary>
    public int? RetryAfterSeconds { get; init; }

    public string? TrimmedThrough { get; init; }

    public ProblemDocument Document(string? instance) => new()
    {
        Type = Type,
        Title = Title,
        Status = Status,
        Detail = Message,
        Instance = instance,
        TrimmedThrough = TrimmedThrough,
    };
}
