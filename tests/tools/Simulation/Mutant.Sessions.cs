using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants of what passes from a lock server to the next: the record of grants, and interim generations.</content>
internal sealed partial record Mutant
{
    public DoubtMutations Doubt { get; init; }

    public InterimMutation Interim { get; init; }

    /// <summary>Lock servers join without offering to serve an interim generation.</summary>
    public bool DeclinesInterim { get; init; }

    /// <summary>A lock server does not read the testimonies that the former one has stored.</summary>
    public bool DropsTestimonies { get; init; }

    /// <summary>Only the seeds from <see cref="SeedRun.FirstWithSessions"/> on show it.</summary>
    public bool NeedsSessions { get; init; }

    private static IEnumerable<Mutant> OfSessions() => new Mutant[]
    {
        new("paused-holder-awaited", "L6", "lets a lock space wait for each client of a former lock server")
        {
            Doubt = DoubtMutations.FormerNeverReleased,
            Symptom = "no client is in its way",
        },
        new("released-lock-in-doubt", "L6", "restores locks that their client had released")
        {
            Doubt = DoubtMutations.ReleaseNotErased,
            Symptom = "no client is in its way",
        },
        new("restart-awaits-fencing", "L6", "lets a restarted lock server serve only once every down node is fenced")
        {
            DeclinesInterim = true,
            Symptom = "beside the unfenced node",
        },
        new("testimony-lost-in-restart", "L6", "forgets in a restart what an unfenced member can't hold")
        {
            DropsTestimonies = true,
            Symptom = "beside the unfenced node",
        },
        new("holder-released-early", "S3", "releases a client from the former member before it is registered for the next")
        {
            Doubt = DoubtMutations.FormerReleasedEarly,
        },
        new("conversion-not-restored", "S3, S8", "restores a lock without the conversion that was in flight")
        {
            Doubt = DoubtMutations.ConversionNotRestored,
        },
        new("unfenced-locks-dropped", "S8", "rebuilds a resource without the locks of an unfenced member")
        {
            Interim = InterimMutation.RebuildWithoutUnfenced,
        },
        new("unfenced-directory-ignored", "S8", "grants names whose master only an unfenced member knows")
        {
            Interim = InterimMutation.GrantUnknownShares,
        },
        new("unfenced-master-ignored", "S8", "grants resources that an unfenced member masters")
        {
            Interim = InterimMutation.GrantUnknownMasters,
        },
    }.Select(mutant => mutant with { NeedsSessions = true, World = SeedClass.Disturbances });
}
