namespace Cluster.Fencing.Redfish.Http;

/// <summary>One request.</summary>
/// <param name="Method">HTTP's method.</param>
/// <param name="Path">Path and query at the service.</param>
/// <param name="Body">JSON; null for none.</param>
/// <param name="Header">What shows who asks: a header's name and value; null for nobody.</param>
internal readonly record struct RedfishRequest(HttpMethod Method, string Path, byte[]? Body, KeyValuePair<string, string>? Header);
