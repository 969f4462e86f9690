using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>One check of a condition, which the shell is to carry out and answer. It runs beside all actions.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="Condition">What is checked.</param>
/// <param name="Address">The address whose carrier is asked for; null for a condition that an operator has written.</param>
public sealed record ConditionOrder(string Service, ConditionSpec Condition, string? Address);
