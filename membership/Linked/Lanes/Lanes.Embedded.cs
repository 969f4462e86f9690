namespace Cluster.Threading;

/// <content>Keeps a copy to its assembly. The lock libraries share the copy of their contract, which lacks this.</content>
[Microsoft.CodeAnalysis.Embedded]
internal static partial class Lanes;
