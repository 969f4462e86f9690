using Cluster.Locks.UserSpace.Tests;
using Xunit.Runner.InProc.SystemConsole;

// The tests, and the client process that some of them start and kill.
if (args is ["hold", .. string[] rest])
{
    await LockHolder.RunAsync(rest);
    return 0;
}

return await ConsoleRunner.Run(args);
