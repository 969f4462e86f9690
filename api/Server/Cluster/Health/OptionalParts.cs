using System.Collections.Concurrent;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// The parts of a daemon without which its node is still a member. A failure of one is an item of the status, and never ends the
/// daemon. A part is named by the cause of its item.
/// </summary>
internal sealed class OptionalParts(string self)
{
    private readonly ConcurrentDictionary<string, Func<string?>> _troubles = new(StringComparer.Ordinal);

    public IReadOnlyList<AttentionDocument> Items =>
    [
        .. from part in _troubles.ToArray().OrderBy(each => each.Key, StringComparer.Ordinal)
           let trouble = part.Value()
           where trouble is not null
           select ItemOf(part.Key, trouble),
    ];

    /// <param name="cause">The part.</param>
    /// <param name="trouble">What is wrong with it at present, or null. Any viewer may read it, so it holds no secret.</param>
    public void Watch(string cause, Func<string?> trouble) => _troubles[cause] = trouble;

    /// <summary>The part does not work until the daemon is reloaded.</summary>
    public void Fail(string cause, string trouble) => Watch(cause, () => trouble);

    private AttentionDocument ItemOf(string cause, string trouble)
    {
        const string Reload = "systemctl reload clusterd";
        (string headline, string remedy) = cause switch
        {
            AttentionCauses.ArchiveFailed => (
                $"archiving fails on {self}",
                $"fix that before the cluster drops old events; after a change of the section 'archive', run: {Reload}"),
            AttentionCauses.HookFailed => (
                $"a hook fails on {self}",
                $"fix or remove it; the log of {self} has its output. A failure counts until a success, or for 15 minutes"),
            AttentionCauses.TelemetryFailed => (
                $"{self} can't send telemetry",
                $"check the collector; after a change of the section 'telemetry' or of its secret, run: {Reload}"),
            AttentionCauses.ApiNotListening => (
                $"the API of {self} answers only on its Unix socket",
                $"make the address available, and the daemon takes it; or change api.listen and run: {Reload}"),
            _ => (
                $"{self} runs with its former configuration",
                $"correct the file before the node is restarted, which would use it; then run on {self}: {Reload}"),
        };
        return Advice.Warning(cause, self, headline, trouble.TrimEnd('.'), remedy);
    }
}
