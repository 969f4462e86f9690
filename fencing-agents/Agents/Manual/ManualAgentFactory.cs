namespace Cluster.Fencing.Manual;

/// <summary>
/// The plug-in <c>manual</c>: a level at which a person stops the target. It switches nothing and never brings evidence: it ends the
/// level with <see cref="FenceFailure.NeedsHuman"/> and says what to do. Meant as the last level, or the only one where there is no
/// device; whoever confirms does so to the cluster, which records the name.
/// </summary>
public sealed class ManualAgentFactory : IFenceAgentFactory
{
    private static readonly IReadOnlyList<FenceParameter> All =
    [
        new("instructions", Required: false, Secret: false, "switch its power off",
            "How to stop the target by hand: where it is, whom to call. Shown to the operator; one line of at most 500 characters."),
    ];

    private const int LongestInstructions = 500;

    /// <inheritdoc />
    public string AgentType => "manual";

    /// <inheritdoc />
    public IReadOnlyList<FenceParameter> Parameters => All;

    /// <inheritdoc />
    public FenceAgentKind Kind => FenceAgentKind.Human;

    /// <inheritdoc />
    public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
        Task.FromResult(new FenceAgentDescription(
            AgentType,
            "Asks an operator to stop the target and to confirm it.",
            Kind,
            [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor],
            Parameters));

    /// <inheritdoc />
    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        var read = new FenceParameterReader(device);
        var instructions = read.Optional("instructions", "").Trim();
        if (instructions.Length > LongestInstructions || instructions.AsSpan().IndexOfAnyInRange('\0', '\x1F') >= 0)
        {
            throw read.Wrong("instructions", $"is longer than {LongestInstructions} characters or has more than one line. Write one line.");
        }

        return new ManualAgent(instructions);
    }
}
