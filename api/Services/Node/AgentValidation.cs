using System.ComponentModel;
using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// Calls an agent's <c>validate-all</c>. Agents assume that the earlier resources run: pgsql looks for its data folder, and Route
/// for its source address. So of a resource that may need an earlier one, only a missing program is reported.
/// </summary>
internal static class AgentValidation
{
    public const string Verb = "validate-all";

    private const int WrongArguments = 2;
    private const int Unimplemented = 3;
    private const int Misconfigured = 6;

    /// <summary>What the agents' common function <c>check_binary</c> prints before the name.</summary>
    private const string MissingProgram = "couldn't find command: ";

    /// <summary>The agent nginx rejects the URL that it makes up itself, which only a deeper check uses.</summary>
    private const string FalseComplaint = "Invalid STATUSURL";

    /// <summary>Its validation creates the folders of its logs, perhaps where a disk or a link is to come.</summary>
    private const string AgentWithSideEffects = "anything";

    /// <returns>Whether the resource surely can't start on this node. A warning then gives the reason.</returns>
    public static async Task<bool> RejectsAsync(
        ResourceSpec resource, ResourceSpec[] earlier, ResourcePrograms programs, TimeSpan timeout, List<string> warnings)
    {
        Dictionary<string, string> secrets = programs.SecretsOf(resource);
        if (timeout <= TimeSpan.Zero
            || ServiceRules.SplitAgent(resource.Agent ?? "")?.Type == AgentWithSideEffects
            || await CallAsync(resource, secrets, programs, timeout).ConfigureAwait(false) is not { } result
            || result.ExitCode is 0 or Unimplemented
            || (result.Error.Contains(FalseComplaint, StringComparison.Ordinal)
                && ServiceRules.SplitAgent(resource.Agent ?? "")?.Type == "nginx"
                && resource.Parameters?.GetValueOrDefault("status10url") is null))
        {
            return false;
        }

        string[] lines = ResourceRunner.LinesOf($"{result.Output}\n{result.Error}", secrets);
        string? missing = Array.Find(lines, line => line.Contains(MissingProgram, StringComparison.Ordinal));
        bool standsAlone = earlier.All(each => SharedResources.AddressOf(resource) is not null && MakesNoInterface(each));
        if (standsAlone || (missing is not null && !earlier.Any(each => MayHold(each, missing))))
        {
            string reason = (missing ?? string.Join("; ", lines.TakeLast(2)))
                .Replace(ResourceRunner.ReasonPrefix, "", StringComparison.Ordinal);
            string detail = reason.Length == 0 ? "" : $": {string.Concat(reason.Take(300)).TrimEnd('.')}";
            warnings.Add($"the agent's {Verb} fails with exit code {result.ExitCode}{detail}");
        }

        // Other codes stand for what may yet come, such as a route, a disk or a file.
        return standsAlone && (missing is not null || result.ExitCode is WrongArguments or Misconfigured);
    }

    private static bool MakesNoInterface(ResourceSpec resource) =>
        ServiceRules.SplitAgent(resource.Agent ?? "")?.Type is "Filesystem" or "LVM-activate" or "IPaddr2";

    private static bool MayHold(ResourceSpec resource, string missing) =>
        resource.Parameters?.GetValueOrDefault("directory") is { } folder
        && missing.Contains($"{MissingProgram}{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    /// <returns>Null without an answer in time, which says nothing about the definition.</returns>
    private static async Task<(int ExitCode, string Output, string Error)?> CallAsync(
        ResourceSpec resource, Dictionary<string, string> secrets, ResourcePrograms programs, TimeSpan timeout)
    {
        var order = new ResourceOrder(Verb, resource, ResourceAction.Start, 0);
        var start = new ProcessStartInfo(programs.PathOf(resource.Agent!), Verb) { WorkingDirectory = "/" };
        start.Environment.Clear();
        foreach ((string name, string value) in programs.VariablesOf(order, secrets))
        {
            start.Environment[name] = value;
        }

        start.Environment["OCF_RESKEY_CRM_meta_name"] = Verb;
        try
        {
            return await ChildProcess.RunAsync(start, "", timeout, killTree: true).ConfigureAwait(false);
        }
        catch (Exception error) when (error is Win32Exception or AggregateException)
        {
            return null;
        }
    }
}
