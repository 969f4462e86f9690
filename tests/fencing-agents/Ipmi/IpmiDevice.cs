namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>An agent for a BMC on this machine, with its password in a file.</summary>
internal sealed class IpmiDevice : IAsyncDisposable
{
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(20);

    private readonly TemporaryFolder _folder = new();
    private readonly IFenceAgent _agent;

    public IpmiDevice(int port, string password = "s3cret", string user = "admin", params (string Name, string Value)[] more)
    {
        PasswordFile = _folder.Secret("password", password);
        BmcKeyFile = _folder.Secret("key", "0x00");
        var parameters = new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["port"] = $"{port}",
            ["user"] = user,
            ["password"] = "file:password",
        };
        foreach (var (name, value) in more)
        {
            parameters[name] = value;
        }

        _agent = new IpmiAgentFactory().Create(
            new FenceDevice("bmc", "ipmi", ["n1"], parameters), new SecretSource(_folder.Path));
    }

    public string PasswordFile { get; }

    /// <summary>The file behind the reference <c>file:key</c>.</summary>
    public string BmcKeyFile { get; }

    public Task<FenceResult> RunAsync(FenceAction action, TimeSpan? deadline = null, string target = "n1", CancellationToken cancellation = default) =>
        _agent.ExecuteAsync(new FenceRequest(target, action, deadline ?? Plenty), cancellation);

    public Task<FenceResult> OffIfAsync(Func<Task<bool>> mayOrder) =>
        _agent.ExecuteAsync(new FenceRequest("n1", FenceAction.Off, Plenty) { MayOrder = mayOrder }, default);

    /// <summary>Switches the target off, with what is known of its machine.</summary>
    public Task<FenceResult> OffAsync(KnownMachine machine, TimeSpan? deadline = null) => _agent.ExecuteAsync(
        new FenceRequest("n1", FenceAction.Off, deadline ?? Plenty) { Machine = machine }, TestContext.Current.CancellationToken);

    public Task<FenceProbe> ProbeAsync(params string[] known) =>
        _agent.ProbeAsync(new ProbeRequest("n1", Plenty) { KnownIdentities = known }, TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        _folder.Dispose();
    }
}
