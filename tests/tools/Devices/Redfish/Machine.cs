using System.Diagnostics;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>A system and its power, which takes its time.</summary>
internal sealed class Machine(SimulatedSystem system, RedfishFaults faults)
{
    private long _offAt;

    public SimulatedSystem System { get; } = system;

    public string Path => $"/redfish/v1/Systems/{System.Id}";

    public string ChassisPath => $"/redfish/v1/Chassis/{System.Id}";

    /// <summary>PowerState as it is now.</summary>
    public string PowerState()
    {
        if (_offAt != 0 && Stopwatch.GetTimestamp() >= _offAt)
        {
            _offAt = 0;
            System.Power.Set(false);
        }

        return !System.Power.IsOn() ? "Off" : _offAt != 0 ? "PoweringOff" : "On";
    }

    public void Obey(string resetType)
    {
        switch (resetType)
        {
            case "On" or "ForceOn":
                _offAt = 0;
                System.Power.Set(true);
                break;
            case "ForceOff" when faults.OffOrdersLost > 0:
                faults.OffOrdersLost--;
                break;
            case "ForceOff" when !faults.StaysOn:
                _offAt = Stopwatch.GetTimestamp() + (long)(faults.OffTakes.TotalSeconds * Stopwatch.Frequency);
                PowerState();
                break;
            default:
                break;
        }
    }
}
