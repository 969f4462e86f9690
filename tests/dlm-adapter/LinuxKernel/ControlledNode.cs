using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.LinuxKernel.Tests;

/// <summary>A real <see cref="ControlLoop"/> on a node of a fake cluster. It records the calls that the loop makes.</summary>
internal sealed class ControlledNode : IKernel, ISpaceCompanion, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<object> _calls = [];
    private readonly ScriptedCluster _cluster;
    private readonly string _address;
    private KernelSurvey _survey = new([], []);

    public ControlledNode(ScriptedCluster cluster, string name, string address)
    {
        (_cluster, _address) = (cluster, address);
        Node = cluster.AddNode(name);
        Loop = Start();
    }

    public ScriptedNode Node { get; }

    public ControlLoop Loop { get; private set; }

    public object[] Calls => [.. _calls];

    /// <summary>What the companion's <c>OpenAsync</c> throws.</summary>
    public Exception? OpenFailure { get; set; }

    /// <summary>Ends the loop as a kill would, and starts another on a kernel that has this.</summary>
    public void Restart(KernelSurvey survey)
    {
        Loop.Dispose();
        _calls.Clear();
        _survey = survey;
        Loop = Start();
    }

    /// <summary>Sends an online or offline event, and gives its answer once the controller has recorded that.</summary>
    public async Task<KernelEffect.Answer> AskAsync(Input uevent)
    {
        int before = Calls.OfType<KernelEffect.Answer>().Count();
        Loop.Post(uevent);
        await WaitAsync(calls => calls.OfType<KernelEffect.Answer>().Count() > before
            && new RecordFile(_folder.Path).Load().Find(uevent.Space)?.Use is KernelUse.Mounted or KernelUse.Released);
        return Calls.OfType<KernelEffect.Answer>().Last();
    }

    public Task WaitAsync(Func<object[], bool> condition) =>
        Eventually.Holds(() => condition(Calls), $"the calls on {Node.Name}", () => string.Join("; ", Calls));

    public void Dispose()
    {
        Loop.Dispose();
        _folder.Dispose();
    }

    void IKernel.Apply(KernelEffect effect) => _calls.Enqueue(effect);

    bool IKernel.HasReachedPeers(Effect.CheckPeers check) => true;

    bool IKernel.IsCutFrom(string address) => false;

    Input.Lingers? IKernel.FindLingering() => null;

    KernelSurvey IKernel.Survey() => _survey;

    bool? IKernel.IsCallerWaiting() => false;

    Task<GroupJoinOptions> ISpaceCompanion.OpenAsync(KernelSpace space, GroupJoinOptions options, CancellationToken cancellation)
    {
        _calls.Enqueue(space.IsAdopted ? "adopt" : "open");
        return OpenFailure is null ? Task.FromResult(options with { Endpoint = $"{options.Endpoint};more" }) : throw OpenFailure;
    }

    void ISpaceCompanion.Changed(KernelSpace space, MemberId self, GroupChange change) => _calls.Enqueue(change);

    Task ISpaceCompanion.CloseAsync(KernelSpace space)
    {
        _calls.Enqueue("close");
        return Task.CompletedTask;
    }

    IReadOnlyList<MemberId> ISpaceCompanion.FindUnreachable(KernelSpace space) => [];

    string? ISpaceCompanion.Inspect(KernelSpace space, string question) => null;

    private ControlLoop Start()
    {
        DaemonContext context = new(
            _cluster.Connect(Node),
            _folder.Path,
            _folder.Path,
            Node.Id,
            KernelAddress.Parse(_address),
            Evidence.ConfirmedByHuman,
            NullLoggerFactory.Instance);
        ControlLoop loop = new(new ControllerCore(Node.Id, _address, TimeSpan.FromMinutes(5)), this, context, this);
        loop.Start(new RecordFile(_folder.Path).Load(), _survey);
        return loop;
    }
}
