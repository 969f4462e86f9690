using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>An operator issues a join token, mostly good for one or two nodes and a few seconds, or revokes one. Tokens are tried long after.</summary>
internal sealed class TokenTurn : MembershipFault
{
    public override string Name => "token-turn";

    public override double Share => 0.7;

    public override double Rarity => 0.6;

    protected override void Strike(World world, RandomStream random)
    {
        if (world.Fleet.Tokens.Count > 0 && random.Chance(0.2))
        {
            world.Fleet.Ask(
                new Command
                {
                    RequiredLevel = FeatureLevels.Membership,
                    TokenRevoke = new TokenRevoke { Id = random.Pick(world.Fleet.Tokens), Who = "operator" },
                },
                static _ => { });
        }
        else
        {
            world.Fleet.Issue(random.Pick([1, 1, 1, 2]));
        }
    }
}
