using Grpc.Core;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>How a call fails.</summary>
internal static class GrpcStatus
{
    // A status travels in a header, which clients limit to 8 KiB, and a character can take nine bytes there.
    private const int MaxChars = 800;

    public static RpcException Error(StatusCode code, string text) =>
        new(new Status(code, text[..Math.Min(text.Length, MaxChars)]));
}
