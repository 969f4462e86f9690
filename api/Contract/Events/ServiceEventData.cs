namespace Cluster.Api.Contract;

/// <summary>An operator has changed a service, or given an order for it.</summary>
/// <param name="Service">The service.</param>
/// <param name="Action">One of define, change, remove, start, stop, move, restart, unmanage and manage.</param>
/// <param name="Node">The target of a move; absent otherwise.</param>
/// <param name="Who">Who did it.</param>
public sealed record ServiceChangedData(string Service, string Action, string? Node, string Who) : EventData;

/// <summary>All resources of a service run.</summary>
/// <param name="Service">The service.</param>
/// <param name="Node">The node that runs it.</param>
public sealed record ServiceStartedData(string Service, string Node) : EventData;

/// <summary>A node has stopped a service, and released it.</summary>
/// <param name="Service">The service.</param>
/// <param name="Node">The node that held it.</param>
public sealed record ServiceStoppedData(string Service, string Node) : EventData;

/// <summary>A start, check or stop of a service has failed.</summary>
/// <param name="Service">The service.</param>
/// <param name="Node">The node on which it failed.</param>
/// <param name="Action">What that node does: restart, give-up or block.</param>
/// <param name="Detail">What has failed, without the output of agents and commands.</param>
public sealed record ServiceFailedData(string Service, string Node, string Action, string Detail) : EventData;

/// <summary>A service runs on another node than before, by an order or after a failure.</summary>
/// <param name="Service">The service.</param>
/// <param name="FormerNode">The node on which it last ran.</param>
/// <param name="Node">The node that runs it now.</param>
public sealed record ServiceMovedData(string Service, string FormerNode, string Node) : EventData;
