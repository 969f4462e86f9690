using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Cluster.Tests.BmcSimulator;

namespace Cluster.Tests.RedfishSimulator;

/// <summary><c>device-simulator redfish</c>: one simulated device as a process.</summary>
internal static class Program
{
    public static async Task<int> RunAsync(string[] args)
    {
        const string Usage = """
            Usage: device-simulator redfish --port PORT --user USER --password-file FILE [options]
              --address IP          where it listens (default 127.0.0.1)
              --power-command CMD   run 'CMD get power' and 'CMD set power 0|1'; without it the switch is in memory and on
              --system ID           what it calls its system (default 1)
              --uuid UUID           the system's UUID
              --serial TEXT         its serial number
              --role ROLE           the user's role: Administrator (default), Operator or ReadOnly
              --plain               HTTP without TLS; else a certificate that it signs itself
              --stay-on             accept ForceOff and leave the power on
              --tasks MS            answer orders with a task that runs so long
              --off-takes MS        power off so long after the order
            Prints 'ready' when it listens, with the SHA-256 of its certificate, and runs until SIGTERM or SIGINT.
            """;

        string[] flags = ["plain", "stay-on"];
        string[] known =
        [
            "port", "user", "password-file", "address", "power-command", "system", "uuid", "serial", "role",
            "tasks", "off-takes", .. flags,
        ];
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var at = 0; at < args.Length; at++)
        {
            var name = args[at].StartsWith("--", StringComparison.Ordinal) ? args[at][2..] : "";
            var flag = flags.Contains(name, StringComparer.Ordinal);
            if (!known.Contains(name, StringComparer.Ordinal) || (!flag && at + 1 == args.Length))
            {
                await Console.Error.WriteLineAsync($"'{args[at]}' is not understood.\n{Usage}");
                return 2;
            }

            values[name] = flag ? "yes" : args[++at];
        }

        if (!values.TryGetValue("port", out var port) || !values.TryGetValue("user", out var user)
            || !values.TryGetValue("password-file", out var passwordFile))
        {
            await Console.Error.WriteLineAsync($"--port, --user and --password-file are needed.\n{Usage}");
            return 2;
        }

        var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

        var address = values.GetValueOrDefault("address", "127.0.0.1");
        using var certificate = values.ContainsKey("plain") ? null : SimulatorCertificate.SelfSigned(address);
        IPowerSwitch power = values.TryGetValue("power-command", out var command)
            ? new CommandPowerSwitch(command)
            : new MemoryPowerSwitch(on: true);
        var password = (await File.ReadAllTextAsync(passwordFile)).TrimEnd('\n');
        var system = new SimulatedSystem(values.GetValueOrDefault("system", "1"), power);
        await using var service = await SimulatedRedfish.StartAsync(new SimulatorOptions
        {
            Address = IPAddress.Parse(address),
            Port = Number(port),
            Certificate = certificate,
            Users = [new RedfishUser(user, password, values.GetValueOrDefault("role", "Administrator"))],
            Systems =
            [
                system with
                {
                    Uuid = values.GetValueOrDefault("uuid", system.Uuid),
                    SerialNumber = values.GetValueOrDefault("serial", system.SerialNumber),
                },
            ],
        });
        service.Faults.StaysOn = values.ContainsKey("stay-on");
        service.Faults.MakesTasks = values.ContainsKey("tasks");
        service.Faults.TaskTakes = TimeSpan.FromMilliseconds(values.TryGetValue("tasks", out var tasks) ? Number(tasks) : 0);
        service.Faults.OffTakes = TimeSpan.FromMilliseconds(values.TryGetValue("off-takes", out var takes) ? Number(takes) : 0);
        Console.WriteLine(certificate is null ? "ready" : $"ready {certificate.GetCertHashString(HashAlgorithmName.SHA256)}");
        await stop.Task;
        return 0;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.TrySetResult();
        }

        static int Number(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
    }
}
