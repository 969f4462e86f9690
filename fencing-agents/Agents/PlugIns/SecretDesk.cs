using System.Collections.Concurrent;
using Cluster.Fencing.Exec;
using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns;

/// <summary>Reads secrets for agents in the plug-ins' process, each by the source that it was made with, and keeps what was told out of what people see. Safe for concurrent calls.</summary>
internal sealed class SecretDesk
{
    private readonly ConcurrentDictionary<long, ISecretSource> _sources = [];
    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);

    /// <summary>From now on an agent's questions are answered.</summary>
    public void Serve(long agent, ISecretSource secrets) => _sources[agent] = secrets;

    /// <summary>An agent has no more questions.</summary>
    public void Forget(long agent) => _sources.TryRemove(agent, out _);

    /// <summary>The secret, or why there is none.</summary>
    public SecretOrder Answer(SecretReply wanted)
    {
        if (!_sources.TryGetValue(wanted.Agent, out var secrets))
        {
            return new SecretOrder(wanted.Number, null, "An agent that was disposed of asks for a secret.");
        }

        try
        {
            var secret = secrets.Resolve(wanted.Reference);

            // A single letter stands for a secret that is not there yet when a device is checked.
            if (secret.Length > 1)
            {
                _told[secret] = true;
            }

            return new SecretOrder(wanted.Number, secret, null);
        }
        catch (FenceConfigurationException error)
        {
            return new SecretOrder(wanted.Number, null, error.Message);
        }
        catch (Exception error)
        {
            // Without its message, which may quote what was taken for a reference.
            return new SecretOrder(wanted.Number, null, $"A secret can't be read ({error.GetType().Name}). Correct its reference.");
        }
    }

    /// <summary>A line without any secret that was told, and short enough for a log.</summary>
    public string Clean(string line) => new SecretCleaner(_told.Keys).OneLine(line);

    /// <summary>A plug-in's detail without its secrets: details reach the replicated log and every node's journal.</summary>
    public string Mask(string detail) => new SecretCleaner(_told.Keys).Masked(detail);
}
