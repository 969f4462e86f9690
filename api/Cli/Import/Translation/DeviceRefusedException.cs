namespace Cluster.Api.Cli.Import.Translation;

/// <summary>A device can't be carried over with its meaning. The import goes on without it, and lists it.</summary>
internal sealed class DeviceRefusedException(string reason, string advice) : Exception(reason)
{
    public const string AddByHand = "Add it to fencing.yaml by hand.";

    public string Advice => advice;
}
