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
        HashSet<string> fileNames = new(StringComparer.OrdinalIgnoreCase);
        Dictionary<Secret, string> files = [];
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
                if (!files.TryGetValue(secret, out string? file))
                {
                    string id = device.Source.Id;
                    files[secret] = file = Unique(device.Secrets.Count == 1 ? id : $"{id}-{parameter}", fileNames);
                    Keep(secret, file, $"{parameter} of {id}", cluster);
                }

                device.Parameters[parameter] = $"file:secrets/{file}";
            }
        }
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
