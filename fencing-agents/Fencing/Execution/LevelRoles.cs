namespace Cluster.Fencing;

/// <summary>The devices of a level, sorted by what they do in one attempt.</summary>
/// <param name="Vetoes">Those that run first and can only fail the attempt.</param>
/// <param name="Actors">Those that carry out the action.</param>
/// <param name="Outcome">Set if the attempt ends before any device is run.</param>
internal sealed record LevelRoles(List<ConfiguredDevice> Vetoes, List<ConfiguredDevice> Actors, FenceResult? Outcome)
{
    /// <summary>Sorts the devices by their descriptions, within the attempt's deadline.</summary>
    public static async Task<LevelRoles> OfAsync(
        FenceDeviceSet set, List<ConfiguredDevice> devices, FenceAttempt attempt, CancellationToken cancellation)
    {
        var kinds = await Task.WhenAll(devices.Select(device => KindAsync(set, device, attempt.Deadline, cancellation)))
            .ConfigureAwait(false);
        var afterCut = attempt is { Action: FenceAction.On, IsAfterCut: true };

        // A refused device gives no evidence, so its level switches nothing. Reading and switching on are left to its agent.
        if ((attempt.Action == FenceAction.Off || afterCut)
            && Array.Find(kinds, kind => kind.Failed is not null).Failed is { } failed)
        {
            return new([], [], failed);
        }

        List<ConfiguredDevice> Where(Func<FenceAgentKind, bool> test) => [.. devices.Where((_, at) => test(kinds[at].Kind))];
        var vetoes = Where(kind => kind == FenceAgentKind.Veto);
        var actors = Where(kind => kind != FenceAgentKind.Veto);
        if (afterCut)
        {
            // The level's evidence was a cut. If no device is known to cut, each may be the one that did.
            var powered = Where(kind => kind is not (FenceAgentKind.Veto or FenceAgentKind.Fabric));
            return powered.Count > 0 && powered.Count < actors.Count
                ? new([], powered, null) : new([], [], LeftCut(attempt.Target));
        }

        if (attempt.Action == FenceAction.Off)
        {
            return actors.Count > 0 ? new(vetoes, actors, null) : new([], [], OnlyVetoes(attempt));
        }

        return new([], actors.Count > 0 ? actors : vetoes, null);
    }

    private static FenceResult LeftCut(string target) => FenceResult.Done(
        PowerState.Unknown,
        $"{target} was cut off but not observed off, so nothing is switched on: it may still be running. "
        + $"It is unfenced when it rejoins, or by 'clusterctl unfence {target}'.");

    private static FenceResult OnlyVetoes(FenceAttempt attempt) => FenceResult.Failed(
        FenceFailure.Configuration,
        $"Level {attempt.Level} of {attempt.Target} has only veto devices, which stop nothing. "
        + "Put a device that fences into the same level.");

    private static async Task<(FenceAgentKind Kind, FenceResult? Failed)> KindAsync(
        FenceDeviceSet set, ConfiguredDevice device, TimeSpan limit, CancellationToken cancellation)
    {
        var name = device.Device.Name;
        try
        {
            return device.Trouble is { } trouble
                ? Unknown(FenceFailure.Configuration, trouble)
                : ((await set.DescribeAsync(device, cancellation).WaitAsync(limit, cancellation).ConfigureAwait(false)).Kind,
                    null);
        }
        catch (FenceConfigurationException error)
        {
            return Unknown(FenceFailure.Configuration, error.Message);
        }
        catch (TimeoutException)
        {
            return Unknown(
                FenceFailure.TimedOut, $"The agent '{device.Device.Agent}' did not describe itself in time. Check it.");
        }

        (FenceAgentKind, FenceResult) Unknown(FenceFailure failure, string detail) =>
            (FenceAgentKind.Power, FenceResult.Failed(failure, $"{name}: {detail}"));
    }
}
