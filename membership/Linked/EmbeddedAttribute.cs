namespace Microsoft.CodeAnalysis;

/// <summary>
/// Hides a type from other assemblies, also from those that see its assembly's internals. Source that is compiled into several
/// assemblies carries it, so that the copies do not collide. The compiler knows the attribute by this name.
/// </summary>
[AttributeUsage(AttributeTargets.All)]
internal sealed partial class EmbeddedAttribute : Attribute;
