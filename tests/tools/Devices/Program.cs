switch (args)
{
    case ["bmc", .. string[] options]:
        return await Cluster.Tests.BmcSimulator.BmcProgram.RunAsync(options);
    case ["redfish", .. string[] options]:
        return await Cluster.Tests.RedfishSimulator.Program.RunAsync(options);
    default:
        await Console.Error.WriteLineAsync("Usage: device-simulator bmc|redfish OPTIONS");
        return 2;
}
