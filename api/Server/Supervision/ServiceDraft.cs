using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Supervision;

/// <summary>A definition that has passed every check outside the replicated state, and is not written yet.</summary>
/// <param name="Command">Null if the service is defined like this already.</param>
/// <param name="Answer">Makes the answer from the service as it is afterwards, and from whether that was only tried.</param>
internal sealed record ServiceDraft(Command? Command, Func<ServiceDocument, bool, ServiceChange> Answer)
{
    /// <exception cref="Http.ProblemException">The service is refused.</exception>
    public static async Task<ServiceDraft> MakeAsync(
        string name, ServiceSpec given, string who, bool isForced, ServiceList list, ICluster cluster, CancellationToken stop)
    {
        (ServiceSpec spec, string[] warnings, UniqueParameter[] unique) = await ServiceCheck
            .ReviewAsync(name, ServiceCheck.WellFormed(name, given), isForced, list, cluster, stop).ConfigureAwait(false);
        var copies = await ServiceCheck.SearchCopiesAsync(name, spec, list, cluster, stop).ConfigureAwait(false);
        bool isNew = list.Services.All(each => each.Name != name);
        Command? command = ServiceCommands.Define(list, name, spec, who, isForced, given is { Stopped: true });
        return new(
            command is null ? null : ServiceNotes.Noted(command, isNew ? "define" : "change"),
            (after, isDry) => new ServiceChange(isDry, isNew, command is not null, after, warnings)
            {
                Unique = unique.Length == 0 ? null : unique,
                Plan = command is null ? null : ServicePlan.Of(list, after, copies),
            });
    }
}
