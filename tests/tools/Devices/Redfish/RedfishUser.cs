namespace Cluster.Tests.RedfishSimulator;

/// <summary>An account of the service.</summary>
/// <param name="Name">What it logs in as.</param>
/// <param name="Password">Its password.</param>
/// <param name="Role">Administrator, Operator or ReadOnly.</param>
public sealed record RedfishUser(string Name, string Password, string Role = "Administrator");
