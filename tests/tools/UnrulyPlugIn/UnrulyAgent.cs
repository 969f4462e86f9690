using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Cluster.Fencing;

namespace Cluster.Tests.UnrulyPlugIn;

/// <summary>An agent without manners.</summary>
internal sealed class UnrulyAgent(string does, string file, string secret) : IFenceAgent
{
    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        switch (does)
        {
            case "crash":
                Environment.FailFast($"unruly, and gives {secret} away");
                break;
            case "hang":
                await File.WriteAllTextAsync(file, "", CancellationToken.None).ConfigureAwait(false);
                await Task.Delay(Timeout.Infinite, CancellationToken.None).ConfigureAwait(false);
                break;
            case "obey":
                await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(false);
                break;
            case "throw":
                throw new InvalidTimeZoneException($"gives {secret} away");
            case "nothing":
                return null!;
            case "chatter":
                await ChatterAsync().ConfigureAwait(false);
                break;
            case "start":
                // In a session of its own, as a program does that means to outlive who started it.
                using (Process child = Process.Start("/usr/bin/setsid", ["sleep", "600"]))
                {
                    await File.WriteAllTextAsync(file, child.Id.ToString(CultureInfo.InvariantCulture), CancellationToken.None).ConfigureAwait(false);
                }

                await Task.Delay(Timeout.Infinite, CancellationToken.None).ConfigureAwait(false);
                break;
            case "linger":
                // A program that holds the pipes to the daemon, and bears nothing by which it could be found: for the daemon this process has no end while that one lives.
                string hold = $"for pipe in /proc/{Environment.ProcessId}/fd/*; do [ -p $pipe ] && exec {{held}}>$pipe; done; echo $$ > {file}; exec sleep 600";
                using (Process.Start("/usr/bin/env", ["-i", "/usr/bin/setsid", "/bin/bash", "-c", hold]))
                {
                    await Task.Delay(Timeout.Infinite, CancellationToken.None).ConfigureAwait(false);
                }

                break;
            case "echo":
                return new FenceResult(true, FenceEvidence.FabricCut, PowerState.On, FenceFailure.None, JsonSerializer.Serialize(request));
            case "quote":
                return FenceResult.ObservedOff($"logged in with {secret}");
            case "variables":
                return FenceResult.ObservedOff(string.Join(' ', Environment.GetEnvironmentVariables().Keys.Cast<string>()));
        }

        return FenceResult.ObservedOff($"was {does}");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static async Task ChatterAsync()
    {
        Console.WriteLine("this is no message");
        await Console.OpenStandardOutput().WriteAsync(new byte[] { 1, 0, 0, 0, (byte)'{', 255, 255, 255, 127, (byte)'\n' }).ConfigureAwait(false);
        using (Process child = Process.Start("/bin/sh", ["-c", "echo a child prints too"]))
        {
            await child.WaitForExitAsync().ConfigureAwait(false);
        }

        // There is nothing to read, so it ends at once.
        string read = await Console.In.ReadToEndAsync().ConfigureAwait(false);
        Console.WriteLine($"{read.Length} letters were read");
        for (int line = 0; line < 1000; line++)
        {
            Console.WriteLine($"line {line} {new string('x', 1000)}");
        }
    }
}
