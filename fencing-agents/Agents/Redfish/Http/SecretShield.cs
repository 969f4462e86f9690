using System.Text;
using System.Text.Json;

namespace Cluster.Fencing.Redfish.Http;

/// <summary>Makes what a service says fit for messages: without secrets that it may repeat, on one line, and short.</summary>
internal sealed class SecretShield
{
    private const int LongestText = 400;
    private const string Hidden = "(hidden)";

    private readonly List<string> _secrets = [];

    public SecretShield(string user, string password)
    {
        Hide(password);
        Hide(JsonEncodedText.Encode(password).ToString());
        Hide(Uri.EscapeDataString(password));
        Hide(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
    }

    /// <summary>One more text that is never to be shown.</summary>
    public void Hide(string secret)
    {
        if (secret.Length > 0 && !_secrets.Contains(secret, StringComparer.Ordinal))
        {
            _secrets.Add(secret);
        }
    }

    public string Clean(string text, int longest = LongestText)
    {
        foreach (var secret in _secrets)
        {
            text = text.Replace(secret, Hidden, StringComparison.Ordinal);
        }

        var line = string.Concat(text.Select(each => char.IsControl(each) ? ' ' : each)).Trim();
        return line.Length <= longest ? line : $"{line[..longest]}...";
    }
}
