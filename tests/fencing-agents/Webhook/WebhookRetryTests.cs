using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.Webhook.Tests;

public sealed class WebhookRetryTests
{
    [Theory]
    [InlineData(FenceAction.Off, 429, false)]
    [InlineData(FenceAction.Off, 503, true)]
    [InlineData(FenceAction.Status, 429, false)]
    public async Task Nothing_is_sent_before_the_time_that_the_service_names(FenceAction action, int status, bool asDate)
    {
        await using var hook = await HookService.StartAsync();
        ConcurrentQueue<long> arrivals = [];
        hook.Instead = (_, http) =>
        {
            arrivals.Enqueue(Stopwatch.GetTimestamp());
            if (arrivals.Count == 1)
            {
                // Its clock is far from ours.
                http.Response.StatusCode = status;
                http.Response.Headers.Date = "Sat, 01 Jan 2000 00:00:00 GMT";
                http.Response.Headers.RetryAfter = asDate ? "Sat, 01 Jan 2000 00:00:01 GMT" : "1";
            }

            return Task.FromResult(arrivals.Count == 1);
        };

        var result = await hook.RunAsync(action);

        Assert.True(result.Succeeded, result.Detail);
        Assert.InRange(Stopwatch.GetElapsedTime(arrivals.First(), arrivals.ElementAt(1)).TotalSeconds, 1, 20);
    }

    [Theory]
    [InlineData("on", FenceAction.On, "Yet it then reported")]
    [InlineData("status", FenceAction.Off, "Before that it accepted the order")]
    public async Task The_result_has_the_answers_to_the_order_and_to_the_status(string refused, FenceAction action, string words)
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = (request, http) =>
        {
            bool isRefused = (string?)request["action"] == refused;
            http.Response.StatusCode = isRefused ? 503 : 200;
            return Task.FromResult(isRefused);
        };

        var result = await hook.RunAsync(action, Fencing.Tests.ShortDeadline.Seconds);

        Assert.Contains("503", result.Detail, StringComparison.Ordinal);
        Assert.Contains(words, result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_status_that_the_deadline_cuts_off_does_not_hide_the_refusal_before_it()
    {
        await using var hook = await HookService.StartAsync();
        int looks = 0;
        hook.Instead = async (request, http) =>
        {
            bool isStatus = (string?)request["action"] == "status";
            if (isStatus && ++looks > 1)
            {
                await Task.Delay(Timeout.Infinite, http.RequestAborted);
            }

            http.Response.StatusCode = isStatus ? 503 : 200;
            return isStatus;
        };

        var result = await hook.RunAsync(FenceAction.Off, Fencing.Tests.ShortDeadline.Seconds);

        Assert.Contains("503", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_past_the_deadline_fails_at_once()
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = (_, http) =>
        {
            http.Response.StatusCode = 429;
            http.Response.Headers.RetryAfter = "300";
            return Task.FromResult(true);
        };

        var off = await hook.RunAsync(FenceAction.Off);

        Assert.Equal((FenceFailure.Device, FenceEvidence.None), (off.Failure, off.Evidence));
        Assert.Contains("Retry-After", off.Detail, StringComparison.Ordinal);
        Assert.Equal(["off"], hook.Actions);
    }

    [Theory]
    [InlineData("off")]
    [InlineData("status")]
    public async Task A_request_that_hangs_is_sent_again_with_its_id(string action)
    {
        await using var hook = await HookService.StartAsync(null, ("requestTimeoutMs", "200"));
        var seen = 0;
        hook.Instead = async (request, http) =>
            (string)request["action"]! == action && Interlocked.Increment(ref seen) == 1 && await HangAsync(http);

        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);

        string[] ids = [.. hook.Requests.Where(each => (string)each["action"]! == action).Select(each => (string)each["id"]!)];
        Assert.True(ids.Length > 1);
        Assert.Single(ids.Distinct());
    }

    [Fact]
    public async Task A_slow_order_is_not_aborted_and_the_rejection_of_its_copy_is_no_failure()
    {
        await using var hook = await HookService.StartAsync(null, ("requestTimeoutMs", "200"));
        TaskCompletionSource twoCopies = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var orders = 0;
        hook.Instead = async (request, http) =>
        {
            var count = (string)request["action"]! == "off" ? Interlocked.Increment(ref orders) : 0;
            if (count == 1)
            {
                await twoCopies.Task.WaitAsync(http.RequestAborted);
            }
            else if (count == 3)
            {
                twoCopies.SetResult();
            }

            http.Response.StatusCode = count > 1 ? 409 : 200;
            return count > 1;
        };

        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);
    }

    [Fact]
    public async Task A_slow_order_is_not_aborted_when_its_copy_is_accepted_at_once()
    {
        await using var hook = await HookService.StartAsync(null, ("requestTimeoutMs", "200"));
        hook.Obeys = false;
        TaskCompletionSource polled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var orders = 0;
        hook.Instead = async (request, http) =>
        {
            if ((string)request["action"]! == "status")
            {
                polled.TrySetResult();
            }
            else if (Interlocked.Increment(ref orders) == 1)
            {
                // Only the original does the work, and only while its caller listens.
                await polled.Task.WaitAsync(http.RequestAborted);
                await Task.Delay(500, http.RequestAborted);
                hook.Obeys = true;
            }

            return false;
        };

        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);
    }

    [Theory]
    [InlineData("power")]
    [InlineData("fabric")]
    public async Task An_unanswered_on_is_not_sent_again(string effect)
    {
        await using var hook = await HookService.StartAsync(null, ("requestTimeoutMs", "100"), ("effect", effect));
        await hook.RunAsync(FenceAction.Off);
        hook.Instead = (_, http) => HangAsync(http);

        Assert.Equal(FenceFailure.TimedOut, (await hook.RunAsync(FenceAction.On, seconds: 1)).Failure);
        Assert.InRange(hook.Actions.Count(action => action == "on"), 0, 1);
    }

    private static async Task<bool> HangAsync(HttpContext http)
    {
        await Task.Delay(Timeout.Infinite, http.RequestAborted).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return true;
    }
}
