using Cluster.Locks.Hosting;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>Evictions, which the search of restarts leaves out.</summary>
public sealed class RegistrationsTests
{
    [Fact]
    public void A_replay_ends_the_holder_timeout_although_its_client_never_reports()
    {
        Queue<SuccessionEffect> effects = [];
        Registrations registrations = new(effects, SuccessionMutations.None);
        Registration present = new(new(2), SearchedClient.Process);
        Registration withOrigin = present with { Process = present.Process with { Origin = new(1) } };
        (HolderTicket inDoubt, HolderTicket next) = (registrations.Take(withOrigin), registrations.Take(present));
        while (effects.TryDequeue(out SuccessionEffect? call))
        {
            registrations.Answered((SuccessionEffect.Call)call, problem: null);
        }

        registrations.Evict(inDoubt);
        registrations.Supersede(inDoubt, next, SearchedClient.NameAt(new(1)));

        Assert.Equal(
            [(HolderCall.Evict, withOrigin), (HolderCall.EndEviction, withOrigin)],
            effects.Cast<SuccessionEffect.Call>().Select(call => (call.Kind, call.Name)));
    }
}
