using System.Reflection;
using System.Text.Json;

namespace Cluster.Fencing.PlugInHost;

/// <summary>
/// Finds fencing plug-ins of others: each in a sub-folder of its own, in an assembly that bears the folder's name (<c>FOLDER/acme/acme.dll</c>), beside whatever it needs.
/// Every public class with a parameterless constructor that implements <see cref="IFenceAgentFactory"/> is one. They run with the daemon's rights, so the
/// files must be as trustworthy as the daemon's own.
/// </summary>
internal static class PlugInFolder
{
    /// <exception cref="FenceConfigurationException">Something is wrong with the folder or a plug-in; the message says with which and what to do.</exception>
    public static IReadOnlyList<IFenceAgentFactory> Load(string folder)
    {
        if (!Directory.Exists(folder))
        {
            throw new FenceConfigurationException($"The plug-ins folder {folder} does not exist. Create it, or remove fencing.plugIns from the configuration.");
        }

        Trust(folder);
        var factories = new List<IFenceAgentFactory>();
        foreach (string place in Directory.GetDirectories(folder).Order(StringComparer.Ordinal))
        {
            string assembly = Path.Combine(place, Path.GetFileName(place) + ".dll");
            if (!File.Exists(assembly))
            {
                throw new FenceConfigurationException(
                    $"The fencing plug-in {place} has no {Path.GetFileName(assembly)}. The assembly must be named after its folder; put it there, or remove the folder.");
            }

            Trust(place);
            foreach (string file in Directory.GetFiles(place, "*", SearchOption.AllDirectories))
            {
                Trust(file);
            }

            CheckLimits(assembly);
            factories.AddRange(LoadOne(assembly));
        }

        return factories;
    }

    /// <summary>The runtime reads these two files without any limit.</summary>
    private static void CheckLimits(string assembly)
    {
        string manifest = Path.ChangeExtension(assembly, ".deps.json");
        try
        {
            BoundedFile.Open(assembly, FileLimit.Assembly).Dispose();
            if (Path.Exists(manifest))
            {
                var options = new JsonDocumentOptions { MaxDepth = 64, CommentHandling = JsonCommentHandling.Skip };
                JsonDocument.Parse(BoundedFile.ReadText(manifest, FileLimit.Manifest), options).Dispose();
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            string file = error is JsonException ? manifest : assembly;
            throw new FenceConfigurationException($"The fencing plug-in {file} can't be loaded: {error.Message} Install it again.");
        }
    }

    private static List<IFenceAgentFactory> LoadOne(string assembly)
    {
        Type[] types;
        try
        {
            types = new PlugInContext(assembly).LoadFromAssemblyPath(assembly).GetExportedTypes();
        }
        catch (BadImageFormatException)
        {
            throw new FenceConfigurationException($"The fencing plug-in {assembly} is not a .NET assembly for this machine. Build it for .NET {Environment.Version.Major}.");
        }
        catch (Exception error) when (error is IOException or TypeLoadException or ReflectionTypeLoadException)
        {
            throw new FenceConfigurationException(
                $"The fencing plug-in {assembly} can't be loaded: {error.Message} Build it against the Cluster.Fencing of this release, and put what else it needs beside it.");
        }

        List<IFenceAgentFactory> made = [.. types.Where(IsFactory).Select(type => Make(type, assembly))];
        return made.Count > 0 ? made : throw new FenceConfigurationException(
            $"The fencing plug-in {assembly} has no public class with a parameterless constructor that implements Cluster.Fencing.IFenceAgentFactory. "
            + "Add one; do not put a copy of Cluster.Fencing.dll that differs from the daemon's beside it.");
    }

    private static bool IsFactory(Type type) =>
        type is { IsClass: true, IsAbstract: false } && typeof(IFenceAgentFactory).IsAssignableFrom(type) && type.GetConstructor(Type.EmptyTypes) is not null;

    private static IFenceAgentFactory Make(Type type, string assembly)
    {
        try
        {
            return (IFenceAgentFactory)Activator.CreateInstance(type)!;
        }
        catch (TargetInvocationException error)
        {
            throw new FenceConfigurationException(
                $"The fencing plug-in {type.FullName} of {assembly} could not be created: its constructor failed with {error.InnerException?.GetType().Name}. Report it to its author.");
        }
        catch (TypeLoadException error)
        {
            throw new FenceConfigurationException(
                $"The fencing plug-in {type.FullName} of {assembly} is not compatible with this release: {error.Message} Build it against the Cluster.Fencing of this release.");
        }
    }

    private static void Trust(string path)
    {
        if (FileTrust.Complaint(path) is { } complaint)
        {
            throw new FenceConfigurationException($"A fencing plug-in is not trusted: {complaint}");
        }
    }
}
