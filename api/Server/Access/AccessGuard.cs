using Cluster.Api.Contract;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Access;

/// <summary>
/// Lets a request through when its sender may do what it asks, and has everything written down that takes more than a viewer. What is refused here has reached nothing.
/// </summary>
internal sealed class AccessGuard(RequestDelegate next, CallerReader callers, ApiLimits limits, AuditLog audit)
{
    private int _waiting;

    public async Task InvokeAsync(HttpContext context)
    {
        if (context.GetEndpoint() is not { } endpoint)
        {
            // There is nothing to guard: the answer is that nothing is there.
            await next(context).ConfigureAwait(false);
            return;
        }

        if (RoleNeeded.Of(endpoint, context.Request) is not { } needed)
        {
            // What everybody may do is written down all the same where it changes something: a node that is admitted.
            await (DryRun.IsWrite(context.Request.Method) ? WriteDownAsync(context, CallerReader.Anybody(context)) : next(context)).ConfigureAwait(false);
            return;
        }

        Caller caller = await FindAsync(context).ConfigureAwait(false);
        if (caller.Role is not { } role || role < needed)
        {
            audit.Denied(context.Request, caller, needed);
            throw caller.Name.Length == 0 && callers.RefusalOfCertificate(context) is { } refusal
                ? AccessProblems.NotAuthenticated(
                    $"The client certificate is refused: {refusal}. Ask an admin for a new one: clusterctl pki user.")
                : AccessProblems.Denied(context.Request, caller, needed);
        }

        if (needed == ApiRole.Viewer)
        {
            // Nothing is changed. Without the caller in the execution context: it would go along with every wake-up of thousands of event streams.
            await next(context).ConfigureAwait(false);
            return;
        }

        Caller.Current = caller;
        await WriteDownAsync(context, caller).ConfigureAwait(false);
    }

    /// <param name="context">The request.</param>
    /// <param name="caller">Who sent it; without a role for what is open to everybody, which has a door of its own.</param>
    private async Task WriteDownAsync(HttpContext context, Caller caller)
    {
        string outcome = "no response was sent";
        try
        {
            await next(context).ConfigureAwait(false);
            outcome = $"status {context.Response.StatusCode}";
        }
        catch (ProblemException problem)
        {
            outcome = $"{problem.Status} {problem.Title}";
            if (problem.Type == ProblemTypes.NotAdmitted)
            {
                await HoldAsync(context).ConfigureAwait(false);
            }

            throw;
        }
        finally
        {
            ClusterWriter writer = context.RequestServices.GetRequiredService<ClusterWriter>();
            if (caller.Role is null && writer.Deed is null)
            {
                audit.Refused(context.Request, caller, outcome);
            }
            else
            {
                audit.Done(context.Request, caller, $"{(writer.Deed is { } deed ? $"{deed}: " : "")}{outcome}{(writer.IsDry ? ", dry run: nothing was changed" : "")}");
            }
        }
    }

    private async Task<Caller> FindAsync(HttpContext context)
    {
        try
        {
            return await callers.ReadAsync(context).ConfigureAwait(false);
        }
        catch (ProblemException refusal) when (refusal.Status == StatusCodes.Status401Unauthorized)
        {
            audit.Refused(context.Request, CallerReader.Anybody(context), refusal.Message);
            await HoldAsync(context).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Whoever tries secrets waits for each answer, and with many others for none.</summary>
    private async Task HoldAsync(HttpContext context)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) > limits.RefusalsAtOnce)
            {
                throw AccessProblems.TooManyTries(limits.RefusalPause);
            }

            await Task.Delay(limits.RefusalPause, context.RequestAborted).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
