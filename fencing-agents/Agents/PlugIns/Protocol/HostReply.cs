using System.Text.Json.Serialization;

namespace Cluster.Fencing.PlugIns.Protocol;

/// <summary>What the plug-ins' process says to the daemon.</summary>
/// <param name="Number">Of the question that is answered.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "reply")]
[JsonDerivedType(typeof(LoadedReply), "loaded")]
[JsonDerivedType(typeof(DescribedReply), "described")]
[JsonDerivedType(typeof(DoneReply), "done")]
[JsonDerivedType(typeof(ExecutedReply), "executed")]
[JsonDerivedType(typeof(ProbedReply), "probed")]
[JsonDerivedType(typeof(ListedReply), "listed")]
[JsonDerivedType(typeof(MisconfiguredReply), "misconfigured")]
[JsonDerivedType(typeof(CancelledReply), "cancelled")]
[JsonDerivedType(typeof(BrokenReply), "broken")]
[JsonDerivedType(typeof(SecretReply), "secret")]
internal abstract record HostReply(long Number);

/// <summary>The plug-ins of the folder.</summary>
internal sealed record LoadedReply(long Number, int Protocol, IReadOnlyList<PlugInCard> PlugIns) : HostReply(Number);

/// <summary>What a plug-in says of itself.</summary>
internal sealed record DescribedReply(long Number, FenceAgentDescription Description) : HostReply(Number);

/// <summary>An agent was made, or disposed of.</summary>
internal sealed record DoneReply(long Number) : HostReply(Number);

/// <summary>The outcome of an action.</summary>
internal sealed record ExecutedReply(long Number, FenceResult Result) : HostReply(Number);

/// <summary>What a probe found.</summary>
internal sealed record ProbedReply(long Number, FenceProbe Probe) : HostReply(Number);

/// <summary>The targets that a device says it has.</summary>
internal sealed record ListedReply(long Number, FenceTargetList List) : HostReply(Number);

/// <summary>It ended with a <see cref="FenceConfigurationException"/>.</summary>
internal sealed record MisconfiguredReply(long Number, string Complaint) : HostReply(Number);

/// <summary>It ended because it was cancelled.</summary>
internal sealed record CancelledReply(long Number) : HostReply(Number);

/// <summary>It ended with an exception of another type. Its message stays behind: nobody vouches for what a stranger's exception quotes.</summary>
internal sealed record BrokenReply(long Number, string Exception) : HostReply(Number);

/// <summary>No answer but a question: an agent wants the secret behind a reference. <see cref="SecretOrder"/> answers it, with the same number.</summary>
internal sealed record SecretReply(long Number, long Agent, string Reference) : HostReply(Number);
