using System.Text.Json.Serialization;

namespace Cluster.Fencing.PlugIns.Protocol;

/// <summary>What the daemon says to the plug-ins' process.</summary>
/// <param name="Number">Of the question; its answer bears the same.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "order")]
[JsonDerivedType(typeof(LoadOrder), "load")]
[JsonDerivedType(typeof(DescribeOrder), "describe")]
[JsonDerivedType(typeof(MakeOrder), "make")]
[JsonDerivedType(typeof(ExecuteOrder), "execute")]
[JsonDerivedType(typeof(ProbeOrder), "probe")]
[JsonDerivedType(typeof(ListOrder), "list")]
[JsonDerivedType(typeof(DisposeOrder), "dispose")]
[JsonDerivedType(typeof(CancelOrder), "cancel")]
[JsonDerivedType(typeof(SecretOrder), "secret")]
internal abstract record HostOrder(long Number)
{
    /// <summary>The protocol's version, which both sides must have. It grows with each change of a message, and of a type of the plug-in contract that one carries.</summary>
    public const int Version = 1;

    /// <summary>The span that the question belongs to, for traces (W3C trace context): what a plug-in asks of a web service bears it on.</summary>
    public string? Trace { get; init; }

    /// <summary>What belongs to <see cref="Trace"/>.</summary>
    public string? TraceState { get; init; }
}

/// <summary>Load the plug-ins of a folder. The first order, and given once.</summary>
internal sealed record LoadOrder(long Number, int Protocol, string Folder) : HostOrder(Number);

/// <summary><see cref="IFenceAgentFactory.DescribeAsync"/> of the plug-in that bears this word.</summary>
internal sealed record DescribeOrder(long Number, string Word, FenceDevice? Device) : HostOrder(Number);

/// <summary><see cref="IFenceAgentFactory.Create"/>. The agent is known by its number from now on.</summary>
internal sealed record MakeOrder(long Number, long Agent, string Word, FenceDevice Device) : HostOrder(Number);

/// <summary><see cref="IFenceAgent.ExecuteAsync"/>.</summary>
internal sealed record ExecuteOrder(long Number, long Agent, FenceRequest Request) : HostOrder(Number);

/// <summary><see cref="IFenceAgent.ProbeAsync"/>.</summary>
internal sealed record ProbeOrder(long Number, long Agent, ProbeRequest Request) : HostOrder(Number);

/// <summary><see cref="IFenceAgent.ListAsync"/>.</summary>
internal sealed record ListOrder(long Number, long Agent, TimeSpan Deadline) : HostOrder(Number);

/// <summary>The agent is not needed any more.</summary>
internal sealed record DisposeOrder(long Number, long Agent) : HostOrder(Number);

/// <summary>The question of this number is cancelled; it is answered all the same.</summary>
internal sealed record CancelOrder(long Number) : HostOrder(Number);

/// <summary>The answer to <see cref="SecretReply"/>: the secret, or why there is none.</summary>
internal sealed record SecretOrder(long Number, string? Secret, string? Complaint) : HostOrder(Number)
{
    /// <summary>Without the secret.</summary>
    public override string ToString() => $"{nameof(SecretOrder)} {Number}";
}
