using System.Runtime.InteropServices;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Benchmarks.Api;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Demo;
using Cluster.Benchmarks.Detection;
using Cluster.Benchmarks.Disturbance;
using Cluster.Benchmarks.Fencing;
using Cluster.Benchmarks.Kernel;
using Cluster.Benchmarks.Locks;
using Cluster.Benchmarks.Locks.Servers;
using Cluster.Benchmarks.Locks.Service;
using Cluster.Benchmarks.Scale;
using Cluster.Benchmarks.Scale.FanOut;
using Cluster.Benchmarks.Services;
using Cluster.Benchmarks.Torture;
using Cluster.ConsensusNode;
using Cluster.Tests.DevCluster;

if (args is [NodeProgram.Command, .. string[] node])
{
    return await NodeProgram.RunAsync(node);
}

// The demo handles signals itself.
if (args is [GuestTool.Command, .. string[] demo])
{
    return await DemoGuests.RunAsync(demo);
}

if (args is [KubernetesDemo.Command, ..])
{
    return await KubernetesDemo.RunAsync(args.Contains("--alone"), args.Contains("--keep"));
}

const string Usage = "usage: cluster-bench consensus|detection|disturbance|scale|fencing|locks|api|kernel|services [OPTIONS]; "
    + "--help after one of them for its options";
using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, End);
using PosixSignalRegistration term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, End);
using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, End);
try
{
    switch (args)
    {
        case ["consensus", ..]:
            BenchOptions consensus = BenchOptions.Parse(args[1..]);
            return consensus.Help ? Help(BenchOptions.Usage) : await ConsensusBenchmark.RunAsync(consensus);
        case ["detection", ..]:
            DetectionOptions detection = DetectionOptions.Parse(args[1..]);
            return detection.Help ? Help(DetectionOptions.Usage) : await DetectionBenchmark.RunAsync(detection);
        case ["disturbance", ..]:
            DisturbanceOptions disturbance = DisturbanceOptions.Parse(args[1..]);
            return disturbance.Help ? Help(DisturbanceOptions.Usage) : await DisturbanceBenchmark.RunAsync(disturbance);
        case ["scale", ..]:
            ScaleOptions scale = ScaleOptions.Parse(args[1..]);
            return scale.Help ? Help(ScaleOptions.Usage) : await ScaleBenchmark.RunAsync(scale);
        case ["fan-out-readers", string socket, string after, string count, string file]:
            return ReaderProgram.Run(socket, after, count, file);
        case ["fencing", ..]:
            FencingOptions fencing = FencingOptions.Parse(args[1..]);
            return fencing.Help ? Help(FencingOptions.Usage) : await FencingBenchmark.RunAsync(fencing);
        case ["locks", ..]:
            LocksOptions locks = LocksOptions.Parse(args[1..]);
            return locks.Help ? Help(LocksOptions.Usage) : await LocksBenchmark.RunAsync(locks);
        case [BulkParts.Command, string lockdSocket, string lockCount]:
            return await BulkParts.HoldAsync(lockdSocket, lockCount);
        case [ClientProgram.Command]:
            return await ClientProgram.RunAsync();
        case ["api", ..]:
            ApiOptions api = ApiOptions.Parse(args[1..]);
            return api.Help ? Help(ApiOptions.Usage) : await ApiBenchmark.RunAsync(api);
        case ["kernel", ..]:
            KernelOptions kernel = KernelOptions.Parse(args[1..]);
            return kernel.Help ? Help(KernelOptions.Usage) : await KernelBenchmark.RunAsync(kernel);
        case ["services", ..]:
            ServicesOptions services = ServicesOptions.Parse(args[1..]);
            return services.Help ? Help(ServicesOptions.Usage) : await ServicesBenchmark.RunAsync(services);
        case ["torture", ..]:
            TortureOptions torture = TortureOptions.Parse(args[1..]);
            return torture.Help ? Help(TortureOptions.Usage) : await TortureRun.RunAsync(torture);
        case ["--help" or "-h"]:
            return Help(Usage);
        default:
            Console.Error.WriteLine(Usage);
            return 2;
    }
}
catch (FormatException e)
{
    string usage = args[0] switch
    {
        "detection" => DetectionOptions.Usage,
        "disturbance" => DisturbanceOptions.Usage,
        "scale" => ScaleOptions.Usage,
        "fencing" => FencingOptions.Usage,
        "locks" => LocksOptions.Usage,
        "api" => ApiOptions.Usage,
        "kernel" => KernelOptions.Usage,
        "services" => ServicesOptions.Usage,
        "torture" => TortureOptions.Usage,
        _ => BenchOptions.Usage,
    };
    Console.Error.WriteLine($"cluster-bench: {e.Message}\n{usage}");
    return 2;
}
catch (Exception e) when (e is IOException or TimeoutException or InvalidOperationException)
{
    Console.Error.WriteLine($"cluster-bench: {e.Message}");
    return 1;
}

static void End(PosixSignalContext signal)
{
    signal.Cancel = true;
    LocalCluster.DisposeAllAsync().Wait(TimeSpan.FromMinutes(1));
    Environment.Exit(128 + (signal.Signal == PosixSignal.SIGTERM ? 15 : 2));
}

static int Help(string text)
{
    Console.WriteLine(text);
    return 0;
}
