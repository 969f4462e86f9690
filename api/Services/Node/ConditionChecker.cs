using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Net.NetworkInformation;
using Cluster.Api.Contract;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>Checks conditions and carriers on this node. Each check ends within its timeout.</summary>
internal sealed class ConditionChecker(ResourcePrograms programs)
{
    private const string Silently = "exec \"$@\" </dev/null >/dev/null 2>&1";

    private readonly NetworkLinks _links = new();

    // A check on a stalled disk can't be killed, and further ones must not pile up behind it.
    private readonly ConcurrentDictionary<ConditionOrder, ChildProcess> _killed = new();

    /// <summary>What is probably a typing error. It is no reason to refuse, because it may yet appear.</summary>
    public static IEnumerable<string> WarningsOf(ConditionSpec condition)
    {
        if (condition.Check is [var program, ..] && !File.Exists(program))
        {
            yield return $"condition {condition.Name}: {program} is not installed";
        }

        if (condition.Link is { } link && new NetworkLinks().HasCarrier(link) is null)
        {
            yield return $"condition {condition.Name}: there is no interface {link}";
        }
    }

    public async Task<bool> PassesAsync(ConditionOrder order)
    {
        ConditionSpec condition = order.Condition;
        TimeSpan timeout = TimeSpan.FromMilliseconds(condition.TimeoutMs ?? 0);

        // An earlier resource may create the interface of an address, so only a carrier that is known to be missing counts.
        bool isCarrier = order.Address is not null;
        try
        {
            if (condition.Link is { } link)
            {
                return _links.HasCarrier(link) ?? isCarrier;
            }

            if (isCarrier)
            {
                return !IPAddress.TryParse(order.Address, out IPAddress? address) || _links.HasCarrier(address) != false;
            }

            return await (condition.Ping is { } hosts ? AnyAnswersAsync(hosts, timeout) : RunAsync(order, timeout))
                .ConfigureAwait(false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return isCarrier;
        }
    }

    private static async Task<bool> AnyAnswersAsync(IReadOnlyList<string> hosts, TimeSpan timeout)
    {
        IEnumerable<Task<bool>> answers = hosts.Select(host => AnswersAsync(host, timeout));
        await foreach (Task<bool> answer in Task.WhenEach(answers).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> AnswersAsync(string host, TimeSpan timeout)
    {
        try
        {
            // The request's own timeout does not cover the lookup of a name.
            using var ping = new Ping();
            PingReply reply = await ping.SendPingAsync(host, (int)timeout.TotalMilliseconds).WaitAsync(timeout)
                .ConfigureAwait(false);
            return reply.Status == IPStatus.Success;
        }
        catch (Exception error) when (error is PingException or TimeoutException or ArgumentException or NotSupportedException)
        {
            return false;
        }
    }

    private async Task<bool> RunAsync(ConditionOrder order, TimeSpan timeout)
    {
        if (_killed.TryGetValue(order, out ChildProcess? former))
        {
            if (!await former.ExitsWithinAsync(TimeSpan.FromMilliseconds(100), CancellationToken.None).ConfigureAwait(false))
            {
                return false;
            }

            _killed.TryRemove(order, out _);
            former.Dispose();
        }

        IReadOnlyList<string> command = order.Condition.Check
            ?? [programs.Find(ResourcePrograms.Systemctl), "is-active", "--quiet", "--", order.Condition.Unit!];
        ChildProcess child = ChildProcess.StartIsolated("/bin/sh", ["-c", Silently, "sh", .. command], programs.Variables());
        await child.FeedAsync(ReadOnlyMemory<byte>.Empty, CancellationToken.None).ConfigureAwait(false);
        if (!await child.ExitsWithinAsync(timeout, CancellationToken.None).ConfigureAwait(false))
        {
            child.Kill();
            _killed[order] = child;
            return false;
        }

        bool hasPassed = child.ExitCode == 0;
        child.Dispose();
        return hasPassed;
    }
}
