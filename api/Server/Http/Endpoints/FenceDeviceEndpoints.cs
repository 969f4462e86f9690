using System.ComponentModel;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Fencing.Exec.External;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The fence devices: reading, putting in place, removing.</summary>
internal static class FenceDeviceEndpoints
{
    private const string Example = """{"who":"your name","device":{"agent":"ipmi","targets":{"names":["n2"]},"parameters":{"address":"10.0.1.2","user":"fencer","password":"file:bmc-n2"}}}""";

    public static void MapFenceDevices(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/fencing/devices", ListAsync)
            .WithName("listFenceDevices").WithTags("fencing")
            .WithSummary("All fence devices")
            .WithDescription("The cluster's devices, which are the same on all nodes, then those in the answering node's configuration file. Secrets are shown as their references.");
        routes.MapGet("/v1/fencing/devices/{name}", GetAsync)
            .WithName("getFenceDevice").WithTags("fencing")
            .WithSummary("One fence device")
            .WithDescription("The ETag is its version.")
            .AnswersProblems(ProblemKinds.UnknownDevice);
        routes.MapPut("/v1/fencing/devices/{name}", PutAsync)
            .WithName("putFenceDevice").WithTags("fencing")
            .WithSummary("Create, replace or validate a fence device")
            .WithDescription("Creates the device, or replaces the one with that name. It is validated against its agent's "
                + "metadata, and errors name the parameter; the device is not contacted. If-None-Match: * refuses to replace a "
                + "device; If-Match or 'basedOn' refuses if another change came first. All nodes use it immediately.")
            .Accepts<FenceDeviceRequest>("application/json")
            .Submits(ProblemKinds.InvalidDevice, ProblemKinds.ChangedMeanwhile)
            .WithMetadata(new RequestHeaderMetadata("If-Match", "The expected current version, in quotes; * for any."))
            .WithMetadata(new RequestHeaderMetadata("If-None-Match", "*: the device must not exist yet."));
        routes.MapDelete("/v1/fencing/devices/{name}", RemoveAsync)
            .WithName("removeFenceDevice").WithTags("fencing")
            .WithSummary("Remove a fence device")
            .WithDescription("The topology must not refer to it. An attempt in progress runs to completion.")
            .Submits(ProblemKinds.UnknownDevice, ProblemKinds.DeviceInFile, ProblemKinds.ChangedMeanwhile)
            .WithMetadata(new RequestHeaderMetadata("If-Match", "The expected current version, in quotes; * for any."));
    }

    private static async Task<Ok<FenceDeviceList>> ListAsync(
        ICluster cluster,
        FenceEngine engine,
        [AsParameters] PageQuery page,
        [AsParameters] FilterQuery filter,
        [Description("Only the devices that are used for this node; * and ? are wildcards.")] string? node,
        CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        (IReadOnlyList<FenceDeviceDocument> devices, string? next) = page.Cut(
            filter.Apply(ListKinds.Devices, DeviceDocuments.AllOf(view, engine), node),
            "devices",
            device => $"{(device.Source == FenceDeviceSource.Cluster ? 0 : 1)}{device.Name}");
        return TypedResults.Ok(new FenceDeviceList(devices, next));
    }

    private static async Task<Ok<FenceDeviceDocument>> GetAsync(
        [Description("The device's name.")] string name, HttpResponse response, ICluster cluster, FenceEngine engine, CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        FenceDeviceDocument document = Find(name, view, engine);
        response.Headers.ETag = EntityVersions.Tag(document.Version);
        return TypedResults.Ok(document);
    }

    private static async Task<Results<Ok<FenceDeviceChange>, Created<FenceDeviceChange>>> PutAsync(
        [Description("The device's name.")] string name,
        HttpRequest request,
        ICluster cluster,
        FenceEngine engine,
        ClusterWriter writer,
        CancellationToken cancellation)
    {
        FenceDeviceRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.FenceDeviceRequest, Example).ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        FenceDeviceSpec spec = body.Device ?? throw Problems.InvalidBody($"'device' is missing. Give the device's configuration, e.g. {Example}.");
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        KnownDevice? present = view.FindDevice(name);
        ulong? basedOn = EntityVersions.BasedOn(request, body.BasedOn);
        CheckVersion(name, present, basedOn);
        if (present is null && request.Headers.IfMatch == "*")
        {
            // RFC 9110 §13.1.1: any version, but there must be one.
            throw new ProblemException(
                ProblemKinds.ChangedMeanwhile, $"Can't replace fence device {Problems.Shown(name)} (If-Match: *): it does not exist. Nothing was done. Omit the header to create it.");
        }

        FenceDeviceConfig config = DeviceForms.Config(name, DeviceSpecRules.Checked(spec));
        IReadOnlyList<string> warnings = await CheckAsync(config, view, engine, cancellation).ConfigureAwait(false);
        var change = new DeviceConfigure { Device = config, Who = who };
        if (basedOn is { } version)
        {
            change.BasedOn = version;
        }

        // An executor of an older release would ignore this parameter, and take a suspended machine for a stopped one.
        uint level = config.Parameters.Any(parameter => parameter.Name == "alreadyOff") ? FeatureLevels.Tolerance : 0;
        var command = new Command { DeviceConfigure = change, RequiredLevel = level };
        await SubmitAsync(name, command, basedOn, cluster, writer, cancellation).ConfigureAwait(false);
        FencingView before = view;
        view = await writer.After.ReadFencingAsync(cancellation).ConfigureAwait(false);
        warnings = [.. warnings, .. DisplacedDevices.Warnings(name, before, view, engine.FileDevices)];
        KnownDevice after = view.FindDevice(name) ?? throw UnknownDevice(name, view, engine);
        request.HttpContext.Response.Headers.ETag = EntityVersions.Tag(after.Version);
        var answer = new FenceDeviceChange(writer.IsDry, present is null, DeviceDocuments.Of(after, view, engine), warnings);
        return present is not null ? TypedResults.Ok(answer) : TypedResults.Created(answer.Device.Url, answer);
    }

    private static async Task<Ok<FenceDeviceRemoval>> RemoveAsync(
        [Description("The device's name.")] string name,
        HttpRequest request,
        ICluster cluster,
        FenceEngine engine,
        ClusterWriter writer,
        [Description("Who makes the change; recorded with it. Required.")] string? who,
        CancellationToken cancellation)
    {
        string by = RequestBody.Who(who);
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        if (view.FindDevice(name) is not { } present)
        {
            throw engine.FileDevices.Find(name) is not null ? Problems.DeviceInFile(name, view.Self) : UnknownDevice(name, view, engine);
        }

        ulong? basedOn = EntityVersions.BasedOn(request, null);
        CheckVersion(name, present, basedOn);
        var change = new DeviceRemove { Name = name, Who = by };
        if (basedOn is { } version)
        {
            change.BasedOn = version;
        }

        await SubmitAsync(name, new Command { DeviceRemove = change }, basedOn, cluster, writer, cancellation).ConfigureAwait(false);
        return TypedResults.Ok(new FenceDeviceRemoval(writer.IsDry, name));
    }

    /// <exception cref="ProblemException">There is none of that name.</exception>
    public static FenceDeviceDocument Find(string name, FencingView view, FenceEngine engine) =>
        view.FindDevice(name) is { } device ? DeviceDocuments.Of(device, view, engine)
        : engine.FileDevices.Find(name) is { } own ? DeviceDocuments.Of(own, view, engine)
        : throw UnknownDevice(name, view, engine);

    public static ProblemException UnknownDevice(string name, FencingView view, FenceEngine engine) => Problems.UnknownDevice(
        name, [.. view.Devices.Select(device => device.Config.Name), .. engine.FileDevices.Devices.Select(device => device.Name)]);

    private static async Task<IReadOnlyList<string>> CheckAsync(FenceDeviceConfig config, FencingView view, FenceEngine engine, CancellationToken cancellation)
    {
        FenceDevice device = ReplicatedDevice.Of(config, 0, view.Tries);
        FenceDevice? stored = view.FindDevice(config.Name) is { } known ? ReplicatedDevice.Of(known.Config, 0, view.Tries) : null;
        if (StonithVariables.Refusals(device, stored).ToArray() is { Length: > 0 } refusals)
        {
            throw Problems.InvalidDevice(config.Name, refusals);
        }

        FenceDeviceFindings findings = await engine.Registry.CheckAsync(device, engine.Secrets, cancellation).ConfigureAwait(false);
        foreach (DeviceParameter parameter in config.Parameters.Where(parameter => SecretNames.IsLikely(parameter.Name) && parameter.Value.Length > 0))
        {
            // The value goes into every node's log: an agent that does not call it a secret must not decide that.
            if (!SecretSource.IsReference(parameter.Value) && !findings.Causes.Any(cause => cause.Parameter == parameter.Name))
            {
                findings = findings with
                {
                    Errors = [.. findings.Errors, $"Fence device '{config.Name}': parameter '{parameter.Name}' is a secret in the clear. Write {SecretSource.Ways} instead."],
                };
            }
        }

        if (!findings.IsGood)
        {
            throw Problems.InvalidDevice(config.Name, findings.Errors);
        }

        FenceAgentDescription about = await engine.Registry.Find(device)!.DescribeAsync(engine.Registry.WrittenOut(device), cancellation).ConfigureAwait(false);
        var timeouts = new DeviceTimeouts(config, view.AttemptDeadline);
        if (view.FindDevice(config.Name) is { } present && await DeviceOverlap.DescribeAsync(present.Config, engine, cancellation).ConfigureAwait(false) is { } former)
        {
            timeouts.ForgetDerived(present.Config, former);
        }

        timeouts.Fit(about);

        // Two addresses are exchanged one device at a time. In between neither device gives evidence, so a change is only warned of.
        List<string> overlaps = await DeviceOverlap.FindAsync(device, about, view, engine, cancellation).ConfigureAwait(false);
        bool isNew = view.FindDevice(config.Name) is null;
        string[] errors = [.. timeouts.Errors, .. DeviceEntries.Strays(config, device, about, view), .. isNew ? overlaps : []];
        if (errors.Length > 0)
        {
            throw Problems.InvalidDevice(config.Name, errors);
        }

        config.UnfencesAtJoin = about.UnfencesAtJoin;
        config.OnRunsOnTarget = about.OnRunsOnTarget;
        string[] strangers =
        [
            .. device.Targets.Union(device.Plugs.Keys).Where(target => view.FindTarget(target) is null)
                .Select(target => $"Fence device '{config.Name}': there is no node '{target}'. The device applies once a node of that name is added; check the name for typos."),
        ];

        // Of a level of two supplies, the one whose device names nobody is left out, and the other one passes for the whole.
        bool areLabelsBorne = device.TargetLabels.Count == 0 || view.Targets.Any(target => !device.TargetLabels.Except(target.Node.Labels).Any());
        string[] unborne = areLabelsBorne ? [] : [$"Fence device '{config.Name}': no node has all of its labels. Check them for typos."];
        return [.. findings.Warnings, .. timeouts.Warnings, .. overlaps, .. strangers, .. unborne];
    }

    private static void CheckVersion(string name, KnownDevice? present, ulong? basedOn)
    {
        if (basedOn is { } version && version != (present?.Version ?? 0))
        {
            throw Problems.ChangedMeanwhile($"Fence device {Problems.Shown(name)}", version, present?.Version ?? 0, present?.Who ?? "");
        }
    }

    private static async Task SubmitAsync(
        string name, Command command, ulong? basedOn, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        try
        {
            await writer.SubmitAsync($"Changing fence device {Problems.Shown(name)}", command, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict && basedOn is not null)
        {
            KnownDevice? now = (await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false)).FindDevice(name);
            throw Problems.ChangedMeanwhile($"Fence device {Problems.Shown(name)}", basedOn.Value, now?.Version ?? 0, now?.Who ?? "");
        }
    }
}
