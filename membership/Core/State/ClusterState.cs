using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The replicated state machine: the same commands in the same order make the same state, events and outcomes on every node.
/// </summary>
/// <remarks>
/// Tables own the data and save it. Rules decide the commands that span tables. Each part is given only parts that were made
/// before it, so the constructor shows what it can reach.
/// </remarks>
public sealed partial class ClusterState
{
    /// <summary>
    /// How the refusal of a key that belongs to another request begins: nothing else tells it from other contradictions.
    /// </summary>
    public const string KeyReused = "the idempotency key was used before for another request";

    private readonly StateContext _context;
    private readonly RequestHistory _requests = new();
    private readonly SettingsTable _settings;
    private readonly TokenTable _tokens;
    private readonly ArchiveProgress _archive;
    private readonly NodeTable _nodes;
    private readonly VoterTable _voters;
    private readonly AssemblyTable _assembly;
    private readonly FenceLedger _ledger;
    private readonly FenceKeys _keys;
    private readonly FenceHolds _holds;
    private readonly DeviceRegistry _devices;
    private readonly GroupTable _groups;
    private readonly CutTable _cuts;
    private readonly ServiceTable _services;

    private readonly FeatureGate _features;
    private readonly QuorumRules _quorum;
    private readonly RebootLoops _loops;
    private readonly WatchdogRules _watchdogs;
    private readonly SettingsChanges _settingsChanges;
    private readonly GroupGenerations _generations;
    private readonly GroupJoins _groupJoins;
    private readonly GroupDepartures _groupDepartures;
    private readonly CutRules _cutRules;
    private readonly UnfencingRules _unfencing;
    private readonly RunningFences _runningFences;
    private readonly FenceRequests _fenceRequests;
    private readonly FenceAttempts _attempts;
    private readonly FencingUpkeep _upkeep;
    private readonly ReleaseRules _releases;
    private readonly StopSigns _signs;
    private readonly NodeSuccession _succession;
    private readonly NodeJoins _nodeJoins;
    private readonly NodeDepartures _nodeDepartures;
    private readonly NodeListChanges _nodeList;
    private readonly RevocationTable _revocations;
    private readonly NodeRestarts _restarts;
    private readonly NodeSuspicions _suspicions;
    private readonly DrillHost _drills;

    /// <summary>Makes the state before the first command.</summary>
    /// <param name="nodes">The initial members.</param>
    /// <param name="mutations">Canaries for the simulator; never set in production.</param>
    /// <param name="understood">
    /// The highest feature level that this build understands; other than the default only in tests of mixed builds.
    /// </param>
    public ClusterState(
        IReadOnlyList<ConfiguredNode> nodes,
        MembershipMutations mutations = MembershipMutations.None,
        uint understood = FeatureLevels.Understood)
    {
        _context = new StateContext(mutations, understood);
        _settings = new SettingsTable(_context);
        _tokens = new TokenTable(_context);
        _archive = new ArchiveProgress(_context);
        _nodes = new NodeTable(_context, nodes);
        _voters = new VoterTable(_context, _nodes);
        _assembly = new AssemblyTable(_context, _nodes);
        _ledger = new FenceLedger(_context, _settings);
        _keys = new FenceKeys(_settings);
        _holds = new FenceHolds(_context, _settings, _nodes, _ledger);
        _devices = new DeviceRegistry(_context, _nodes);
        _groups = new GroupTable(_context, _nodes);
        _cuts = new CutTable(_context, _nodes, _groups);

        _features = new FeatureGate(_context, _requests, _nodes);
        _quorum = new QuorumRules(_context, _settings, _nodes, _voters, _ledger);
        _loops = new RebootLoops(_context, _settings, _nodes, _quorum);
        _watchdogs = new WatchdogRules(_context, _settings, _nodes);
        _settingsChanges = new SettingsChanges(_context, _settings, _nodes, _ledger, _keys, _watchdogs);
        _generations = new GroupGenerations(_context, _groups);
        KernelGroupRules kernel = new(_context, _ledger, _groups, _generations);
        _groupJoins = new GroupJoins(_context, _nodes, _groups, _generations, kernel, _devices.Topology);
        _groupDepartures = new GroupDepartures(_context, _nodes, _groups, _generations, kernel);
        _cutRules = new CutRules(_context, _nodes, _ledger, _groups, _generations, _cuts);
        NodeLifecycle lifecycle = new(_context, _nodes, _ledger, _generations);
        _unfencing = new UnfencingRules(_context, _nodes, _ledger, _keys, _devices.Trust, _devices.Topology);
        Gate = new FenceGate(_context, _settings, _nodes, _voters, _ledger, _holds, _devices, _quorum);
        _runningFences = new RunningFences(_context, _nodes, _ledger, _holds, _groups, Gate);
        _releases = new ReleaseRules(_context, _nodes, _ledger);
        FinishedFences finished = new(_context, _ledger, _groups, _devices.Topology);
        _fenceRequests = new(
            _context, _nodes, _voters, _ledger, _keys, _holds, Gate, _runningFences, finished, _groups, lifecycle, _releases,
            _unfencing);
        Cancellations = new FenceCancellations(_context, _nodes, _ledger, _groups, _generations);
        _attempts = new(_context, _nodes, _ledger, _holds, Gate, _loops, _devices.Trust, _groups, lifecycle, _unfencing);
        _upkeep = new FencingUpkeep(_context, _nodes, _devices, _unfencing);
        _signs = new StopSigns(_context, _nodes, _devices.Topology);
        _succession = new NodeSuccession(_context, _nodes, _ledger, _loops, _groups, kernel, lifecycle);
        FenceDisproof disproof = new(_context, _ledger, _devices.Trust, _succession, _releases);
        _nodeJoins = new NodeJoins(
            _context, _nodes, _ledger, _groups, _features, _watchdogs, lifecycle, _unfencing, _succession, disproof, Cancellations);
        Shutdown = new ShutdownRules(_context, _nodes, _voters, _ledger, _groups);
        _nodeDepartures = new NodeDepartures(
            _context, _nodes, _ledger, _groups, _quorum, _generations, lifecycle, _nodeJoins, _fenceRequests, Gate, Shutdown);
        _suspicions = new NodeSuspicions(_context, _nodes, _generations);
        _revocations = new RevocationTable(_context, _settings, _tokens, _nodes, _voters, _quorum);
        _nodeList = new(_context, _settings, _tokens, _revocations, _nodes, _voters, _ledger, _devices.Trust, _groups);
        _restarts = new NodeRestarts(
            _context, _settings, _nodes, _voters, _assembly, _ledger, _groups, _features, _quorum, _attempts, _succession);
        ServiceClaims claims = new(_context, _settings, _groups, _generations, _groupJoins, Gate, _runningFences, _fenceRequests);
        _services = new ServiceTable(_context, _nodes, _groups, claims);
        _drills = new DrillHost(_context, _nodes, _ledger, _devices.Trust);
    }

    internal ShutdownRules Shutdown { get; }

    internal FenceGate Gate { get; }

    internal FenceCancellations Cancellations { get; }

    /// <summary>The engine, the same on every node: commands that need what it lacks are refused.</summary>
    internal EngineTraits Engine { get => _context.Engine; init => _context.Engine = value; }

    /// <summary>Canaries for the simulator; never set in production.</summary>
    internal RestartMutations RestartMutations { get => _context.RestartMutations; init => _context.RestartMutations = value; }

    /// <summary>Canaries for the simulator; never set in production.</summary>
    internal KernelMutations KernelMutations { get => _context.KernelMutations; init => _context.KernelMutations = value; }

    /// <summary>For tests; never set in production.</summary>
    internal ForgettingMutations ForgettingMutations
    {
        get => _context.ForgettingMutations;
        set => _context.ForgettingMutations = value;
    }

    /// <summary>Canaries for the simulator; never set in production.</summary>
    internal ToleranceMutations ToleranceMutations
    {
        get => _context.ToleranceMutations;
        init => _context.ToleranceMutations = value;
    }
}
