using System.Globalization;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hooks;
using Cluster.Api.Server.Joining;
using Cluster.Fencing;
using Cluster.Runtime;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Hosting;

/// <content>What is checked before a node runs.</content>
internal sealed partial class Daemon
{
    private static void TryCertificates(DaemonConfiguration configuration)
    {
        try
        {
            if (configuration.PeerTls is { } files)
            {
                _ = PeerCredentials.Load(files, new PeerName(configuration.Cluster, configuration.Self.Name));
                new JoinMaterial(files.Authority, configuration.AuthorityKey).Try();
            }
        }
        catch (CertificateException error)
        {
            throw new ConfigurationException(
                string.Create(CultureInfo.InvariantCulture, $"{configuration.File}:{configuration.PeerTlsLine}: peerTls: {error.Message}"));
        }
    }

    private static ApiCredentials LoadCredentials(DaemonConfiguration configuration)
    {
        try
        {
            return ApiCredentials.Load(configuration.Cluster, configuration.Api.Tls);
        }
        catch (ConfigurationException error)
        {
            throw new ConfigurationException($"{configuration.File}: {error.Message}");
        }
    }

    /// <summary>Checks the fence devices as their agents would take them, which asks the programs of a family, and reads all secrets; reaches no device.</summary>
    /// <returns>What should be looked at.</returns>
    /// <exception cref="ConfigurationException">A device can't be used, or a secret can't be read.</exception>
    public async Task<IReadOnlyList<string>> CheckAsync()
    {
        List<string> errors = [.. MissingSecrets().Select(missing => $"{_configuration.File}: {missing.Key}: {missing.Why}")];
        errors.AddRange(await TryPartsAsync().ConfigureAwait(false));
        List<string> warnings = [.. _configuration.Warnings];
        if (_configuration.Hooks is { } hooks)
        {
            warnings.AddRange(HookFolder.Scan(hooks.Directory).Complaints.Select(text => $"{_configuration.File}: hooks: {text}"));
        }

        if (DataFolders.EngineRefusal(_configuration.DataDirectory, _configuration.Cluster, _configuration.Engine) is { } refusal)
        {
            errors.Add($"{_configuration.File}: {refusal}");
        }

        // Only warnings, because a file may be checked on another machine than its own.
        if (DataFolders.OwnerRefusal(_configuration.DataDirectory, _configuration.Cluster, _configuration.Self.Id) is { } foreign)
        {
            warnings.Add($"{_configuration.File}: a start on this machine would fail: {foreign}");
        }

        if (await new Prerequisites(_configuration, _means).MissingAsync().ConfigureAwait(false) is { } absent)
        {
            warnings.Add($"{_configuration.File}: a start on this machine would wait for {absent}");
        }

        foreach (FenceDevice device in _configuration.Devices)
        {
            FenceDeviceFindings findings = await _fencing.Registry.CheckExistingAsync(device, _fencing.Secrets, CancellationToken.None).ConfigureAwait(false);
            errors.AddRange(findings.Errors.Select(text => Placed(_configuration, device.Name, text)));
            warnings.AddRange(findings.Warnings.Select(text => Placed(_configuration, device.Name, text)));
        }

        return errors.Count == 0 ? warnings : throw new ConfigurationException(string.Join('\n', errors));
    }

    /// <summary>A complaint about a device, or with null about all, after its place in the file.</summary>
    private static string Placed(DaemonConfiguration configuration, string? device, string complaint) =>
        device is not null && configuration.DeviceLines.TryGetValue(device, out var line)
            ? string.Create(CultureInfo.InvariantCulture, $"{configuration.File}:{line}: fencing.devices: {complaint}")
            : $"{configuration.File}: fencing.devices: {complaint}";

    /// <summary>Secrets that can't be read and that the node's own work does not need: it starts without them.</summary>
    private IEnumerable<(string Key, string Why, string Consequence)> MissingSecrets()
    {
        (string Key, string? Reference, string Consequence)[] optional =
        [
            ("archive.password", _configuration.Archive?.Password, "the history is not archived until it can be read"),
            ("telemetry.authorization", _configuration.Telemetry?.Authorization, "nothing is sent to the collector until the daemon is restarted"),
        ];
        foreach ((string key, string? reference, string consequence) in optional)
        {
            if (reference is not null && WhyUnreadable(reference) is { } why)
            {
                yield return (key, why, consequence);
            }
        }
    }

    private static FenceDeviceSet CreateDevices(
        DaemonConfiguration configuration, FenceAgentRegistry registry, SecretSource secrets)
    {
        if (configuration.Kubernetes is not { Fencers.Count: > 0 })
        {
            return FenceDeviceSet.Create(configuration.Devices, registry, secrets);
        }

        // Only fencers get the secrets, perhaps after this start. The others need the devices to plan attempts when they lead.
        FenceDeviceSet devices = new(registry, secrets);
        devices.Apply(configuration.Devices);
        return devices;
    }

    private string? WhyUnreadable(string reference)
    {
        try
        {
            _ = _fencing.Secrets.Resolve(reference);
            return null;
        }
        catch (FenceConfigurationException error)
        {
            return error.Message;
        }
    }
}
