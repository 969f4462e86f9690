using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Setup;

/// <summary>
/// Machines in network namespaces, each with the package's programs, an <c>ipmi_sim</c> as its BMC, and no configuration;
/// and an operator's shell. A machine is a folder, and <see cref="MachineScripts"/> stand in for ssh and systemd.
/// </summary>
internal sealed class BareMachines : IAsyncDisposable
{
    public const string BmcUser = "fencer";
    public const string BmcPassword = "s3cret-of-bmc";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);

    private readonly string _folder = NamespaceLeftovers.MakeFolder();
    private readonly NamespaceNetwork _network;
    private readonly List<IpmiSimProcess> _bmcs = [];

    private BareMachines(int count) => _network = NamespaceNetwork.Create(count);

    private string ProgramPath => $"{_folder}/bin:{_folder}/package/usr/bin:{_folder}/package/usr/sbin:/usr/sbin:/usr/bin";

    public static async Task<BareMachines> StartAsync(DebianPackage package, int count = 3)
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        string file = await package.GetAsync();
        var machines = new BareMachines(count);
        try
        {
            await machines.BuildAsync(file);
            return machines;
        }
        catch
        {
            await machines.DisposeAsync();
            throw;
        }
    }

    public PowerSwitch Power(int node) => new(RootOf(node));

    public string LockdSocket(int node) => Path.Combine(RootOf(node), "run/lockd.sock");

    /// <summary>Starts something in the network of the BMCs.</summary>
    public T AmongBmcs<T>(Func<T> start) => _network.Bmcs.Enter(start);

    /// <summary>Writes a file into the folder of the operator's shell.</summary>
    public void Write(string name, string text) => File.WriteAllText(Path.Combine(_folder, name), text);

    /// <summary>Runs commands in the operator's shell; all must succeed.</summary>
    /// <returns>Their output.</returns>
    public async Task<string> RunAsync(string commands)
    {
        string script = $"cd '{_folder}'; export PATH='{ProgramPath}' USER=ada\n{commands}";
        ProcessResult result = await ProcessRunner.RunAsync(
            "nsenter", [$"--net={_network.Bmcs.Path}", "--", "bash", "-euo", "pipefail", "-c", script], s_limit);
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode} of\n{commands}\n{result.Output}{result.Error}");
        return result.Output;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IpmiSimProcess bmc in _bmcs)
        {
            await bmc.DisposeAsync();
        }

        _network.Dispose();
        foreach (string log in Directory.GetFiles(_folder, "console.log", SearchOption.AllDirectories))
        {
            // Shown with a test that fails.
            TestContext.Current.TestOutputHelper?.WriteLine($"{log}:\n{await File.ReadAllTextAsync(log)}");
        }

        Directory.Delete(_folder, recursive: true);
    }

    private string RootOf(int node) => Path.Combine(_folder, $"n{node}");

    private async Task BuildAsync(string package)
    {
        await RunAsync($"dpkg-deb --extract '{package}' package; mkdir bin $(seq -f n%g {_network.Nodes})");
        ExecutableFile.Write(Path.Combine(_folder, "bin/ssh"), MachineScripts.Ssh(_folder));
        ExecutableFile.Write(Path.Combine(_folder, "bin/systemctl"), MachineScripts.Systemctl);
        for (int node = 1; node <= _network.Nodes; node++)
        {
            Power(node).InstallMachine(MachineScripts.Boot(ProgramPath), _network.Node(node).Path);
            var options = new IpmiSimOptions
            {
                Address = NamespaceNetwork.BmcAddress(node),
                Port = 623,
                User = BmcUser,
                Password = BmcPassword,
                Guid = Guid.NewGuid().ToString("N"),
                ChassisControl = Power(node).CommandLine,
            };
            _bmcs.Add(await AmongBmcs(() => IpmiSimProcess.StartAsync(options)));
        }
    }
}
