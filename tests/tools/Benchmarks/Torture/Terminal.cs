using Cluster.Api.Contract;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>Where the operator types. It remembers what the commands have claimed.</summary>
internal sealed class Terminal(Room room, Machine worked)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    private readonly List<(string Command, Func<Machine, Task<bool>> Holds)> _claims = [];
    private string _command = "";

    public string? FalseAnswer { get; private set; }

    public string? Unanswered { get; private set; }

    /// <summary>What the last command has printed.</summary>
    public string Printed { get; private set; } = "";

    /// <summary>Runs a command on the machine that is least likely to fail, and tells whether it succeeded.</summary>
    public Task<bool> TypeAsync(string command) =>
        TypeAsync(room.Members.OrderBy(each => (each.IsStopped, each.IsTarget, each == worked)).First(), command);

    public async Task<bool> TypeAsync(Machine machine, string command)
    {
        _command = $"'{command}' on {machine.Name}";
        room.Say(_command);
        ProcessResult? result = await machine.RunAsync(command, s_limit);
        Printed = $"{result?.Output}{result?.Error}";
        room.Say(result is null ? "it does not end" : $"it exits with {result.ExitCode}\n{Printed}");

        // A hung machine runs no command, and a unit that waits for its disk can't be stopped.
        bool mayHang = machine.Fault == FaultKind.Hang
            || (machine.Fault == FaultKind.HungDisk && command.StartsWith("systemctl stop", StringComparison.Ordinal));
        if (result is null && !mayHang)
        {
            Unanswered ??= _command;
        }

        return result is { ExitCode: 0 };
    }

    /// <summary>The last command has succeeded, so this must be so now.</summary>
    public void Require(bool isSo, string otherwise) => FalseAnswer ??= isSo ? null : $"{_command} succeeded, but {otherwise}";

    /// <summary>The last command has succeeded, so the leader must show its effect at the end of the round.</summary>
    public void Expect(Func<Machine, Task<bool>> holds) => _claims.Add((_command, holds));

    public void ExpectStatus(Func<ClusterDocument, bool> holds) =>
        Expect(async leader => await room.StatusAsync(leader) is { } status && holds(status));

    public void ExpectNode(Machine machine, Func<NodeDocument, bool> holds) =>
        ExpectStatus(status => status.Nodes.Any(node => node.Name == machine.Name && holds(node)));

    /// <summary>Without a leader, no node knows what has been committed.</summary>
    public async Task CheckClaimsAsync()
    {
        foreach ((string command, Func<Machine, Task<bool>> holds) in _claims)
        {
            if (!await Room.WithinAsync(10, async () => await room.LeaderAsync() is not { } leader || await holds(leader)))
            {
                FalseAnswer ??= $"{command} succeeded, but the leader does not show its effect";
            }
        }
    }
}
