[assembly: Tier(Tier.Default)]
