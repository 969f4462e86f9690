using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>A service with one system that is on, and agents for it; each test ends with no session left and no secret told.</summary>
public abstract class RedfishTest : IAsyncDisposable
{
    /// <summary>Of the user admin.</summary>
    private protected const string Password = "planted-S3cret/42";

    private readonly List<RedfishDevice> _devices = [];
    private SimulatedRedfish? _service;

    private protected MemoryPowerSwitch Power { get; } = new(on: true);

    private protected SimulatedRedfish Service => _service!;

    private protected RedfishFaults Faults => _service!.Faults;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var device in _devices)
        {
            await device.DisposeAsync();
        }

        if (_service is not null)
        {
            await _service.DisposeAsync();
        }
    }

    private protected async Task StartAsync(Func<SimulatorOptions, SimulatorOptions>? change = null)
    {
        var options = new SimulatorOptions
        {
            Users =
            [
                new RedfishUser("root", "another-password"),
                new RedfishUser("admin", Password),
                new RedfishUser("operator", Password, "Operator"),
                new RedfishUser("reader", Password, "ReadOnly"),
            ],
            Systems = [new SimulatedSystem("System.1", Power)],
        };
        _service = await SimulatedRedfish.StartAsync(change?.Invoke(options) ?? options);
    }

    private protected RedfishDevice Device(params (string Name, string Value)[] more) => Device(Password, more);

    private protected RedfishDevice Device(string password, params (string Name, string Value)[] more)
    {
        var device = new RedfishDevice(Service.Port, password, more);
        _devices.Add(device);
        return device;
    }

    private protected RedfishDevice Device(Func<FenceDevice, FenceDevice> change, params (string Name, string Value)[] more)
    {
        var device = new RedfishDevice(Service.Port, Password, change, more);
        _devices.Add(device);
        return device;
    }

    private protected static void IsObservedOff(FenceResult result)
    {
        Assert.True(result is { Succeeded: true, Evidence: FenceEvidence.ObservedOff, Power: PowerState.Off }, result.ToString());
        IsFitToBeShown(result.Detail);
    }

    private protected static void HasFailed(FenceResult result, FenceFailure failure, params string[] words)
    {
        Assert.True(!result.Succeeded && result.Failure == failure && result.Evidence == FenceEvidence.None, result.ToString());
        IsFitToBeShown(result.Detail);
        Assert.All(words, word => Assert.Contains(word, result.Detail, StringComparison.OrdinalIgnoreCase));
    }

    private protected static void IsFitToBeShown(string detail)
    {
        Assert.DoesNotContain(Password, detail, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"admin:{Password}")), detail, StringComparison.Ordinal);
        Assert.InRange(detail.Length, 20, 2200);
        Assert.DoesNotContain('\n', detail);
        Assert.Contains("127.0.0.1", detail, StringComparison.Ordinal);
    }

    private protected Task NoSessionIsLeft() => Eventually.Holds(() => Service.SessionsHeld == 0, "the sessions to be closed");
}
