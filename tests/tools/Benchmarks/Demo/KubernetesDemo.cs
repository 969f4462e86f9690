using System.Runtime.InteropServices;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Kubernetes;

namespace Cluster.Benchmarks.Demo;

/// <summary><c>./cluster demo --kubernetes</c>: a worker hangs under a StatefulSet's pod.</summary>
internal static class KubernetesDemo
{
    public const string Command = "kubernetes-demo";

    /// <summary>Kubernetes evicts a silent Node's pods after about six minutes.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(7);

    public static async Task<int> RunAsync(bool isAlone, bool keep)
    {
        if (KubeGuests.Missing() is { } missing)
        {
            await Console.Error.WriteLineAsync($"cluster: the demo can't run: {missing}");
            return 2;
        }

        using CancellationTokenSource stop = new();
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using PosixSignalRegistration term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        using TemporaryFolder folder = new();
        await using KubeGuests guests = new();
        using ChartRelease release = new(guests, folder.Path);
        try
        {
            Console.WriteLine($"booting 3 emulated workers with kubelet and containerd; their logs are in {folder.Path}");
            await release.BootAsync(stop.Token);
            Console.WriteLine($"to look around: kubectl --kubeconfig {guests.Api.ConfigFile} get pods -A -o wide");
            bool isOk = await (isAlone ? ShowAloneAsync(guests, stop.Token) : ShowAsync(release, stop.Token))
                .WaitAsync(stop.Token);
            if (keep)
            {
                Console.WriteLine("the cluster keeps running; Ctrl-C stops it");
                await Task.Delay(Timeout.Infinite, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return isOk ? 0 : 1;
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return 130;
        }
        catch (Exception error) when (error is InvalidOperationException or TimeoutException or WaitTimeoutException)
        {
            await Console.Error.WriteLineAsync($"{await guests.DiagnoseAsync()}\nFAILED: {error.Message}");
            return 1;
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    private static async Task<bool> ShowAsync(ChartRelease release, CancellationToken cancellation)
    {
        KubeGuests guests = release.Guests;
        Console.WriteLine($"$ helm install {ChartRelease.Name} chart.tgz -n {ChartRelease.Name} -f values.yaml --wait");
        await release.InstallAsync(cancellation);
        Guest leader = await release.LeaderAsync(cancellation);
        Console.WriteLine($"$ clusterctl status\n{(await ChartRelease.CtlAsync(leader, "status")).Output}");

        FailoverWatch watch = await HangAsync(guests, guests.Beside(leader), cancellation);
        if (!await watch.RunAsync(s_limit, cancellation))
        {
            watch.Faults.Add($"the failover did not end within {s_limit.TotalMinutes} minutes");
        }

        string events = $"events --for node/{watch.Worker}";
        Console.WriteLine($"\n$ kubectl {events}\n{await guests.KubectlAsync(events)}");
        Console.WriteLine(watch.Faults.Count == 0
            ? "OK: the pod moved only after its machine was off, and no two pods wrote at once"
            : $"FAILED: {string.Join("; ", watch.Faults)}");
        return watch.Faults.Count == 0;
    }

    private static async Task<bool> ShowAloneAsync(KubeGuests guests, CancellationToken cancellation)
    {
        FailoverWatch watch = await HangAsync(guests, guests.Workers[1], cancellation);
        await watch.RunAsync(s_limit, cancellation);
        Console.WriteLine($"\nafter {s_limit.TotalMinutes} minutes:\n{await guests.KubectlAsync("get pods -o wide")}");
        return watch.Faults.Count == 0;
    }

    private static async Task<FailoverWatch> HangAsync(KubeGuests guests, Guest worker, CancellationToken cancellation)
    {
        StatefulWriter writer = new(guests);
        await writer.RunOnAsync(worker, cancellation);
        Console.WriteLine($"a StatefulSet's pod on {worker.Name} writes to shared storage\n\n   0.00 s  {worker.Name} hangs");
        FailoverWatch watch = new(guests, writer, (await writer.PodAsync())!, Console.WriteLine);
        worker.Power.Hang();
        return watch;
    }
}
