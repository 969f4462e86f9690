using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The idempotency keys of the newest fence requests.</summary>
internal sealed class FenceKeys(SettingsTable settings)
{
    private readonly Dictionary<string, KeyedRequest> _keys = [];
    private readonly Queue<string> _keyOrder = [];

    public KeyedRequest? Find(string key) => _keys.GetValueOrDefault(key);

    public void Remember(string key, KeyedRequest request)
    {
        _keys.Add(key, request);
        _keyOrder.Enqueue(key);
        Trim();
    }

    public void Trim()
    {
        while (_keyOrder.Count > settings.Values.Limits.OperationsRetained)
        {
            _keys.Remove(_keyOrder.Dequeue());
        }
    }

    public void Save(SavedState saved)
    {
        foreach (string key in _keyOrder)
        {
            KeyedRequest request = _keys[key];
            saved.IdempotencyKeys.Add(new SavedKey
            {
                Key = key,
                Node = request.Node,
                Kind = request.Kind,
                Reason = request.Reason,
                Operation = request.Operation.Value,
            });
        }
    }

    /// <summary>After the settings, which limit the number of keys.</summary>
    public void Restore(SavedState saved)
    {
        _keys.Clear();
        _keyOrder.Clear();
        foreach (SavedKey key in saved.IdempotencyKeys)
        {
            Remember(key.Key, new KeyedRequest(key.Node, key.Kind, key.Reason, new OperationId(key.Operation)));
        }
    }
}
