namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>The program under test has broken its contract.</summary>
/// <param name="duty">As the manual names it.</param>
/// <param name="what">What was seen.</param>
internal sealed class BrokenDutyException(string duty, string what) : Exception($"the duty '{duty}' is broken: {what}");
