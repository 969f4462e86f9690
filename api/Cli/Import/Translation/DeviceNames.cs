namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Gives devices and secret files valid names of their own, and points the secret parameters at those files.</summary>
internal static class DeviceNames
{
    // Leaves room for a number that tells equal names apart.
    private const int MaxStem = 58;

    public static string Valid(string name)
    {
        string valid = string.Concat(name.Select(each => char.IsAsciiLetterOrDigit(each) || each is '.' or '_' ? each : '-'));
        return valid is ['.' or '-', ..] ? $"device{valid}" : valid;
    }

    public static void Assign(ImportedCluster cluster)
    {
        HashSet<string> deviceNames = new(StringComparer.OrdinalIgnoreCase);
        Dictionary<Secret, string> references = [];
        foreach (ImportedDevice device in cluster.Devices)
        {
            string wanted = device.Name;
            device.Name = Unique(wanted, deviceNames);
            if (device.Name != wanted)
            {
                cluster.Notes.Changed(
                    device.Source.Place, $"device {wanted}", "Its name is invalid or taken.", $"It is called {device.Name}.");
            }

            foreach ((string parameter, Secret secret) in device.Secrets)
            {
                if (!references.TryGetValue(secret, out string? reference))
                {
                    string id = device.Source.Id;
                    string stem = device.Secrets.Count == 1 ? id : $"{id}-{parameter}";
                    references[secret] = reference = Refer(secret, stem, $"{parameter} of {id}", cluster);
                }

                device.Parameters[parameter] = reference;
            }
        }
    }

    /// <summary>Gives a secret a file of its own, and returns the reference to it.</summary>
    public static string Refer(Secret secret, string stem, string subject, ImportedCluster cluster)
    {
        string file = Unique(stem, cluster.SecretNames);
        Keep(secret, file, subject, cluster);
        return $"file:secrets/{file}";
    }

    private static void Keep(Secret secret, string file, string subject, ImportedCluster cluster)
    {
        if (secret.Value is not null)
        {
            cluster.Secrets[file] = secret.Value;
            return;
        }

        cluster.Notes.ActionNeeded(
            secret.Place, subject, $"The secret is {secret.Origin}.", $"Write it into secrets/{file}, with mode 600.");
    }

    private static string Unique(string wanted, HashSet<string> taken)
    {
        string stem = string.Concat(Valid(wanted).Take(MaxStem));
        string name = stem;
        for (int number = 2; !taken.Add(name); number++)
        {
            name = $"{stem}-{number}";
        }

        return name;
    }
}
