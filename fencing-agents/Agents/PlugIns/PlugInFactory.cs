using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns;

/// <summary>Stands for a plug-in that another process has loaded.</summary>
internal sealed class PlugInFactory(PlugInProcess process, PlugInCard card) : IFenceAgentFactory
{
    // A plug-in that stands for a family of programs may have to run one.
    private static readonly TimeSpan s_descriptionLimit = TimeSpan.FromSeconds(30);
    private volatile Task? _late;

    public string AgentType => card.Word;

    public IReadOnlyList<FenceParameter> Parameters { get; } = WithRule(card.Parameters);

    public bool AcceptsOtherParameters => card.AcceptsOtherParameters;

    public FenceAgentKind Kind => card.Kind;

    public async Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation)
    {
        var rule = ListsRule(card.Parameters) ? null : ResumeGuard.Declared(device);
        device = device is null ? null : ForPlugIn(device);
        try
        {
            var life = await process.LiveAsync(s_descriptionLimit, cancellation).ConfigureAwait(false);
            var reply = await life.AskAsync<DescribedReply>(
                card.Word, isAction: false, number => new DescribeOrder(number, card.Word, device), s_descriptionLimit, cancellation).ConfigureAwait(false);
            var about = reply.Description;
            return about with { AlreadyOff = rule ?? about.AlreadyOff, Parameters = WithRule(about.Parameters) };
        }
        catch (Exception error) when (device is null && error is PlugInException or FenceConfigurationException)
        {
            // Of itself a plug-in can always say something: it stays in the list of all, with what is wrong.
            return new FenceAgentDescription(card.Word, error.Message, card.Kind, [FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor], card.Parameters)
            {
                AcceptsOtherParameters = card.AcceptsOtherParameters,
            };
        }
        catch (PlugInException error)
        {
            throw new FenceConfigurationException(error.Message);
        }
    }

    public IFenceAgent Create(FenceDevice device, ISecretSource secrets)
    {
        if (_late is { IsCompleted: false })
        {
            throw new FenceConfigurationException($"The plug-in '{card.Word}' is still creating an agent, past its deadline. Report it to its author.");
        }

        var agent = new PlugInAgent(process, card.Word, ForPlugIn(device), secrets);
        var made = agent.MakeAsync();

        // The contract has whoever wants an agent wait for it. No longer than this, for others may wait behind: the plug-in is dealt with in the background.
        if (Task.WaitAny([made], process.Options.MakeLimit) < 0)
        {
            _late = made;
            _ = made.ContinueWith(late => late.Exception, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            throw new FenceConfigurationException($"The plug-in '{card.Word}' did not create an agent within {process.Options.MakeLimit.TotalSeconds:0.###} s. Report it to its author.");
        }

        try
        {
            made.GetAwaiter().GetResult();
            return agent;
        }
        catch (PlugInException error)
        {
            throw new FenceConfigurationException(error.Message);
        }
    }

    private static bool ListsRule(IReadOnlyList<FenceParameter> parameters) =>
        parameters.Any(parameter => parameter.Name == ResumeGuard.Parameter.Name);

    private static IReadOnlyList<FenceParameter> WithRule(IReadOnlyList<FenceParameter> parameters) =>
        ListsRule(parameters) ? parameters : [.. parameters, ResumeGuard.Parameter with { Default = "the plug-in's, else wait" }];

    // The daemon applies 'alreadyOff', and a plug-in may refuse a parameter that it does not know.
    private FenceDevice ForPlugIn(FenceDevice device)
    {
        if (!ListsRule(card.Parameters))
        {
            ResumeGuard.Check(new FenceParameterReader(device));
            var others = device.Parameters.Where(pair => pair.Key != ResumeGuard.Parameter.Name);
            device = device with { Parameters = others.ToDictionary(StringComparer.Ordinal) };
        }

        return PlugInDurations.Simplify(device, card.Parameters);
    }
}
