namespace Cluster.Api.Contract;

/// <summary>A sign of coming trouble on a node's machine.</summary>
/// <param name="Cause">A stable code, such as <c>disk-space</c>. Later releases may add codes.</param>
/// <param name="Severity">How much it matters.</param>
/// <param name="Problem">What was found, in one line.</param>
/// <param name="Remedy">What to do about it.</param>
public sealed record WarningDocument(string Cause, WarningSeverity Severity, string Problem, string Remedy);
