using Cluster.Fencing;

namespace Cluster.Tests.UnrulyPlugIn;

/// <summary>The plug-in <c>unruly</c>; what it does wrong is a parameter.</summary>
public sealed class UnrulyFactory : IFenceAgentFactory
{
    /// <inheritdoc />
    public string AgentType => "unruly";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters { get; } =
    [
        new("does", Required: true, Secret: false, "good", "What it does.") { Type = FenceParameterType.Choice, Choices = ["good", "crash", "hang"], Deprecated = true, ReplacedBy = "is" },
        new("secret", Required: false, Secret: true, null, "What it gives away."),
    ];

    /// <inheritdoc />
    public bool AcceptsOtherParameters => true;

    /// <inheritdoc />
    public FenceAgentKind Kind => FenceAgentKind.Fabric;

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        ArgumentNullException.ThrowIfNull(device);
        ArgumentNullException.ThrowIfNull(secrets);
        var read = new FenceParameterReader(device);
        string does = read.Required("does");
        if (does == "hang-when-made")
        {
            Thread.Sleep(Timeout.Infinite);
        }

        string secret = read.Optional("secret", "");
        return new UnrulyAgent(does, read.Optional("file", ""), secret.Length > 0 ? secrets.Resolve(secret) : "");
    }
}
