using Cluster.Locks.Networks.Tests;
using Cluster.Locks.UserSpace.Tests;
using Xunit.Runner.InProc.SystemConsole;

// The tests, and the client process that some of them start and kill.
if (args is ["hold", .. string[] rest])
{
    await LockHolder.RunAsync(rest);
    return 0;
}

if (args is ["two-networks", string scenario, string addressing])
{
    return await NetworkScenarios.RunAsync(scenario, addressing);
}

return await ConsoleRunner.Run(args);
