using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>The failure codes of fence attempts as text, each with its remedy.</summary>
internal static class FenceFailureText
{
    public static string Of(FenceAttemptDocument failed) => $"{Of(failed.Failure)}: {failed.Detail}";

    public static string Of(string? failure) => failure switch
    {
        "unreachable" => "the fence device did not answer",
        "authentication" => "authentication failed",
        "privilege" => "the fence device's user lacks the privilege",
        "still-on" => "the fence device accepted the command, but the node stayed on",
        "timed-out" => "the attempt timed out",
        "configuration" => "the fence device is misconfigured",
        "device" => "the fence device reported an error",
        "wrong-target" => "the fence device belongs to another machine",
        "unbound" => "the fence device may belong to another machine",
        "unproven" => "the fence device's \"off\" proves nothing",
        "off-while-running" => "the fence device reported the node as off while it was running",
        "needs-human" => "an operator must stop it by hand",
        "plug-in-fault" => "the fencing plug-in failed",
        _ => "the outcome is unknown",
    };

    public static string Remedy(string node, FenceAttemptDocument failed)
    {
        string device = failed.Device ?? $"the fence device of {node}";
        return failed.Failure switch
        {
            "unreachable" => $"check that {device} is reachable from {failed.Executor}",
            "authentication" => $"correct the user or the password of {device}",
            "privilege" => $"give the user of {device} the right to switch power",
            "still-on" => $"check {device} and {node}'s power supply",
            "configuration" => $"correct the configuration of {device}",
            "wrong-target" => $"check which machine {device} belongs to, and correct its address",
            "unbound" => $"name the machine of {node} in the chart's machines.nodes, and check that {device} belongs to it",
            "unproven" or "off-while-running" => $"check the address and plug of {device}",
            "plug-in-fault" => $"find the plug-in's error in the log of {failed.Executor}, and report it to its author",
            "needs-human" => $"stop {node} by hand, then confirm it: clusterctl confirm {node} --who YOUR-NAME",
            _ => $"check {device}",
        };
    }
}
