using Cluster.Consensus;

namespace Cluster.Runtime.Tests;

// The tests of whole nodes, again on DotNext.
[Tier(Tier.Full)]
public sealed class DotNextFailoverTests : FailoverTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}

[Tier(Tier.Full)]
public sealed class DotNextNewcomerTests : NewcomerTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}

[Tier(Tier.Full)]
public sealed class DotNextCompactionTests : CompactionTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}

[Tier(Tier.Full)]
public sealed class DotNextSettingsTests : SettingsTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}

[Tier(Tier.Full)]
public sealed class DotNextStopTests : StopTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}

[Tier(Tier.Full)]
public sealed class DotNextCatchUpTests : CatchUpTests
{
    protected override ConsensusEngine Engine => ConsensusEngine.DotNext;
}
