namespace Cluster.Fencing.Redfish.Tests;

/// <summary>An agent for a service on this machine, with its password in a file.</summary>
internal sealed class RedfishDevice : IAsyncDisposable
{
    private static readonly TimeSpan s_plenty = TimeSpan.FromSeconds(20);

    private readonly TemporaryFolder _folder = new();
    private readonly IFenceAgent _agent;

    public RedfishDevice(int port, string password, params (string Name, string Value)[] more)
        : this(port, password, device => device, more)
    {
    }

    public RedfishDevice(int port, string password, Func<FenceDevice, FenceDevice> change, (string Name, string Value)[] more)
    {
        PasswordFile = _folder.Secret("password", password);
        var parameters = new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["port"] = $"{port}",
            ["user"] = "admin",
            ["password"] = "file:password",
            ["tls"] = "plain",
        };
        foreach (var (name, value) in more)
        {
            parameters[name] = value;
        }

        _agent = new RedfishAgentFactory().Create(
            change(new FenceDevice("bmc", "redfish", ["n1"], parameters)), new SecretSource(_folder.Path));
    }

    public string PasswordFile { get; }

    public Task<FenceResult> RunAsync(
        FenceAction action, TimeSpan? deadline = null, string[]? plugs = null, CancellationToken cancellation = default) =>
        _agent.ExecuteAsync(new FenceRequest("n1", action, deadline ?? s_plenty) { Plugs = plugs ?? [] }, cancellation);

    public Task<FenceResult> OffIfAsync(Func<Task<bool>> mayOrder) =>
        _agent.ExecuteAsync(new FenceRequest("n1", FenceAction.Off, s_plenty) { MayOrder = mayOrder }, default);

    /// <summary>Switches the target off, with what is known of its machine.</summary>
    public Task<FenceResult> OffAsync(KnownMachine machine, params string[] plugs) =>
        _agent.ExecuteAsync(new FenceRequest("n1", FenceAction.Off, s_plenty) { Machine = machine, Plugs = plugs }, CancellationToken.None);

    public Task<FenceProbe> ProbeAsync(TimeSpan? deadline = null, params string[] known) =>
        _agent.ProbeAsync(new ProbeRequest("n1", deadline ?? s_plenty) { KnownIdentities = known }, CancellationToken.None);

    public Task<FenceProbe> ProbePlugsAsync(params string[] plugs) =>
        _agent.ProbeAsync(new ProbeRequest("n1", s_plenty) { Plugs = plugs }, CancellationToken.None);

    public Task<FenceTargetList> ListAsync() => _agent.ListAsync(s_plenty, CancellationToken.None);

    /// <summary>Returns when the agent has said farewell.</summary>
    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        _folder.Dispose();
    }
}
