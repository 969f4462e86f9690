using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Support;

/// <content>Dry runs, and how fresh reads are.</content>
internal sealed partial class FakeCluster
{
    /// <summary>How long ago the leader was heard.</summary>
    public TimeSpan? SinceLeader { get; set; } = TimeSpan.FromMilliseconds(35);

    /// <summary>How many reads asked for the newest state.</summary>
    public int CaughtUp { get; private set; }

    public Freshness Freshness => new(50, SinceLeader, Quorate);

    public Task CatchUpAsync(CancellationToken cancellation)
    {
        CaughtUp++;
        return Leader is not null ? Task.CompletedTask : Task.Delay(Timeout.Infinite, cancellation);
    }

    public async Task<(CommandOutcome Outcome, ICluster After)> TryAsync(Command command, CancellationToken cancellation)
    {
        FakeCluster copy = Copy();
        return (OnSubmit is { } answer ? await answer(command, cancellation) : copy.Apply(command), copy);
    }

    /// <summary>All that a write can change, as one text.</summary>
    public string Picture() => AnyJson.Of(new
    {
        Nodes,
        Operations,
        Missing,
        Quorate,
        Settings = Settings.Select(settings => settings.Version),
        Tokens = Tokens.Select(token => token with { SecretSha256 = default }),
        Devices = Devices.Values.Select(device => $"{device.Version} {device.Config}"),
        Services = _saved.Services.ToString(),
        Revocations = _saved.Revocations.ToString(),
        Topology = $"{Topology.Version} {string.Join(';', Topology.Levels)}",
    });

    private FakeCluster Copy()
    {
        lock (_gate)
        {
            var copy = new FakeCluster
            {
                Self = Self,
                Engine = Engine,
                Nodes = [.. Nodes],
                Groups = [.. Groups],
                Quorate = Quorate,
                Leader = Leader,
                Missing = [.. Missing],
                Plan = Plan,
                Topology = Topology,
                FeatureLevel = FeatureLevel,
                _saved = _saved,
                _nextId = _nextId,
                _version = _version,
            };
            copy._operations.AddRange(_operations);
            copy.Tokens.AddRange(Tokens);
            copy.Drills.AddRange(Drills);
            copy.Settings.Clear();
            copy.Settings.AddRange(Settings);
            foreach ((string name, KnownDevice device) in Devices)
            {
                copy.Devices.Add(name, device);
            }

            return copy;
        }
    }
}
