using System.Text;

namespace Cluster.Fencing.Exec;

/// <summary>What an agent is given on standard input: <c>key=value</c>, a line each. Nothing of it is ever in an argument.</summary>
internal sealed class AgentInput
{
    private AgentInput(string text, SecretCleaner cleaner)
    {
        Text = text;
        Cleaner = cleaner;
    }

    public string Text { get; }

    /// <summary>Takes the secrets that are in <see cref="Text"/> out of what the agent says.</summary>
    public SecretCleaner Cleaner { get; }

    /// <summary>Resolves every secret once, to find a bad reference when the configuration is read.</summary>
    public static void Check(ExecOptions options, ISecretSource secrets) => Resolve(options.Device, options.Settings, secrets);

    /// <summary>The input for one call.</summary>
    /// <param name="device">The device's name, for messages.</param>
    /// <param name="parameters">All that the agent is given, in order; secret ones are references.</param>
    /// <param name="secrets">Where references lead.</param>
    public static AgentInput For(string device, IEnumerable<KeyValuePair<string, string>> parameters, ISecretSource secrets)
    {
        var text = new StringBuilder();
        var values = Resolve(device, parameters, secrets);
        foreach (var (name, value, _) in values)
        {
            Add(text, name, value);
        }

        return new AgentInput(
            text.ToString(), new SecretCleaner(values.Where(value => value.Secret).Select(value => value.Value)));
    }

    /// <summary>The input that asks for the agent's description, which needs no parameters and no secrets.</summary>
    public static AgentInput ForMetadata() => new("action=metadata\n", new SecretCleaner([]));

    // The agents' library cuts white space off a line and one pair of quotes off a value; another pair keeps both.
    private static void Add(StringBuilder text, string name, string value)
    {
        var quoted = value.Length > 0
            && (char.IsWhiteSpace(value[0]) || char.IsWhiteSpace(value[^1]) || (value.Length > 1 && value[0] == '"' && value[^1] == '"'));
        text.Append(name).Append('=').Append(quoted ? $"\"{value}\"" : value).Append('\n');
    }

    private static List<(string Name, string Value, bool Secret)> Resolve(
        string device, IEnumerable<KeyValuePair<string, string>> parameters, ISecretSource secrets)
    {
        var values = new List<(string, string, bool)>();
        foreach (var (name, configured) in parameters)
        {
            var secret = ExecOptions.IsSecret(name);
            var value = secret ? secrets.Resolve(configured) : configured;
            if (value.AsSpan().IndexOfAny('\n', '\r', '\0') >= 0)
            {
                throw new FenceConfigurationException(
                    $"Fence device '{device}': the secret in '{name}' has more than one line. Agents take one line only.");
            }

            values.Add((name, value, secret));
        }

        return values;
    }
}
