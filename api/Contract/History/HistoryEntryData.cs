namespace Cluster.Api.Contract;

/// <summary>An entry that exists only in the history. It is not a cluster event, so streams and hooks never see it.</summary>
public abstract record HistoryEntryData : EventData;
