namespace Cluster.Api.Cli.Import.Translation;

/// <summary>A primitive or group can't be carried over with its meaning. The import goes on without it, and lists it.</summary>
internal sealed class ServiceRefusedException(string reason, string advice) : Exception(reason)
{
    public const string Correct = "Correct it in a copy of the CIB ('pcs -f FILE ...'), and import that.";
    public const string Remove = "If it is not needed, remove it in a copy of the CIB ('pcs -f FILE ...'), and import that.";

    public string Advice => advice;
}
