using Cluster.Locks.Clients.Tests;
using Cluster.Locks.Mastering.Tests.Search;
using Cluster.Locks.Networks.Tests;
using Cluster.Locks.UserSpace.Tests;
using Xunit.Runner.InProc.SystemConsole;

// The tests, the client process that some of them start and kill, and ./cluster verify.
if (args is ["hold", .. string[] rest])
{
    await LockHolder.RunAsync(rest);
    return 0;
}

if (args is ["full-pool", string socket])
{
    FullPoolTests.Run(socket);
    return 0;
}

if (args is ["two-networks", string scenario, string addressing])
{
    return await NetworkScenarios.RunAsync(scenario, addressing);
}

if (args is ["verify", .. string[] options])
{
    return VerifyCommand.Run(options);
}

return await ConsoleRunner.Run(args);
