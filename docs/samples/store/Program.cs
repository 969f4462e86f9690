// store [MEMBER_SOCKET]
using System.Runtime.InteropServices;
using Cluster.Client;
using Example;

using CancellationTokenSource stop = new();
using PosixSignalRegistration term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
{
    signal.Cancel = true;
    stop.Cancel();
});
try
{
    await Store.RunAsync(args is [string path] ? path : MembershipClient.DefaultSocketPath, Console.Out, stop.Token);
    return 0;
}
catch (MembershipException refusal)
{
    Console.Error.WriteLine(refusal.Message);
    return 1;
}
