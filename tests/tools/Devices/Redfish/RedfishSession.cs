namespace Cluster.Tests.RedfishSimulator;

/// <summary>A session.</summary>
internal sealed class RedfishSession(string id, string token, RedfishUser user)
{
    public string Id { get; } = id;

    public string Token { get; } = token;

    public RedfishUser User { get; } = user;

    public int Requests { get; set; }
}
