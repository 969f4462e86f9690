using Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>
/// Turns the test program into a <see cref="CounterClient"/>. The runtime calls this before Main, and only when
/// DOTNET_STARTUP_HOOKS names this assembly; it requires this class name, outside any namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        string[] arguments = Environment.GetCommandLineArgs();
        new CounterClient(arguments[1], arguments[2], arguments[3]).RunAsync().GetAwaiter().GetResult();
        Environment.Exit(0);
    }
}
