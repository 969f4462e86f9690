using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Answers requests, one at a time.</summary>
internal sealed class RedfishService
{
    private readonly RedfishFaults _faults;
    private readonly Gatekeeper _gate;
    private readonly TaskTable _tasks;
    private readonly AccountResources _accounts;
    private readonly MachineResources _machines;

    public RedfishService(SimulatorOptions options, RedfishFaults faults)
    {
        _faults = faults;
        _gate = new Gatekeeper(options, faults);
        _tasks = new TaskTable(faults);
        _accounts = new AccountResources(options, _gate);
        _machines = new MachineResources([.. options.Systems.Select(system => new Machine(system, faults))], faults);
    }

    public Lock Lock { get; } = new();

    public Gatekeeper Gate => _gate;

    public MachineResources Machines => _machines;

    public Reply Answer(HttpRequest request, byte[] content)
    {
        var path = request.Path.Value!.TrimEnd('/');
        lock (Lock)
        {
            _tasks.Advance();
            var reply = Route(request, path, content);
            if (reply.Status >= 400 && _faults.RepeatsSecrets && reply.Body?["error"]?["@Message.ExtendedInfo"]?[0] is JsonObject message)
            {
                message["Message"] = $"Refused: {System.Text.Encoding.UTF8.GetString(content)} {request.Headers.Authorization} {request.Headers["X-Auth-Token"]}";
            }

            if (reply.Status == 401)
            {
                reply.Headers["WWW-Authenticate"] = "Basic realm=\"Redfish\"";
            }

            return reply;
        }
    }

    private Reply Route(HttpRequest request, string path, byte[] content)
    {
        if (_faults.BusyAnswers > 0)
        {
            _faults.BusyAnswers--;
            var busy = ErrorBodies.Error(503, "ServiceTemporarilyUnavailable", _faults.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture));
            if (_faults.RetryAfterSeconds > 0)
            {
                busy.Headers["Retry-After"] = _faults.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture);
            }

            return busy;
        }

        if (_faults.WantsSlashes && !request.Path.Value!.EndsWith('/') && HttpMethods.IsGet(request.Method))
        {
            return new Reply(308) { Headers = { ["Location"] = $"{path}/{request.QueryString}" } };
        }

        if (HttpMethods.IsPost(request.Method) && path == RootResources.Sessions)
        {
            return _faults.HasNoSessions ? ErrorBodies.Error(404, "ResourceMissingAtURI", path) : _gate.Open(Parse(content), path, Location);
        }

        var caller = _gate.Recognise(request.Headers);
        if (caller is null && (!RootResources.IsOpen(path) || _faults.HidesRoot))
        {
            return ErrorBodies.Error(401, "NoValidSession");
        }

        var reply = request.Method switch
        {
            "GET" => Get(path, request.Query["$skip"].FirstOrDefault(), caller),
            "POST" => _machines.Post(path, Parse(content), caller!, _tasks, Location),
            "DELETE" => Delete(path, caller!),
            _ => ErrorBodies.Error(405, "OperationNotAllowed"),
        };
        if (reply is { Status: 403 } && _faults.TakesForbiddenForUnknown)
        {
            return ErrorBodies.Error(401, "InsufficientPrivilege");
        }

        return reply ?? ErrorBodies.Error(404, "ResourceMissingAtURI", path);
    }

    private Reply? Get(string path, string? skip, Caller? caller)
    {
        if (RootResources.Get(path, !_faults.HasNoSessions) is { } root)
        {
            return root;
        }

        if (path == RootResources.Sessions)
        {
            return Reply.Of(Collections.Of(path, "#SessionCollection.SessionCollection", "Sessions", _gate.Sessions.Select(each => $"{path}/{each.Id}")));
        }

        return _gate.Sessions.FirstOrDefault(each => path == $"{RootResources.Sessions}/{each.Id}") is { } session
            ? Reply.Of(Gatekeeper.Describe(session))
            : _accounts.Get(path, caller!) ?? _machines.Get(path, skip) ?? _tasks.Get(path);
    }

    private Reply? Delete(string path, Caller caller)
    {
        if (_gate.Sessions.FirstOrDefault(each => path == $"{RootResources.Sessions}/{each.Id}") is not { } session)
        {
            return null;
        }

        if (session.User != caller.User && !caller.Has("ConfigureManager"))
        {
            return ErrorBodies.Error(403, "InsufficientPrivilege");
        }

        _gate.Close(session.Id);
        return new Reply(204);
    }

    private string Location(string path) => _faults.LocationOrigin + path;

    private static JsonObject? Parse(byte[] content)
    {
        try
        {
            return JsonNode.Parse(content) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
