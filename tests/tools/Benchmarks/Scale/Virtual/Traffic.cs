namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>What all machines have sent, also to machines that are off.</summary>
/// <param name="Messages">Messages of daemons and lock managers.</param>
/// <param name="Bytes">Their encoded size, without the headers of TCP, UDP and TLS.</param>
/// <param name="Periodic">Those of the messages that are heartbeats, lease renewals or their answers.</param>
/// <param name="DeviceRequests">Requests to fence devices.</param>
internal readonly record struct Traffic(long Messages, long Bytes, long Periodic, long DeviceRequests)
{
    public Traffic Since(Traffic before) =>
        new(Messages - before.Messages, Bytes - before.Bytes, Periodic - before.Periodic, DeviceRequests - before.DeviceRequests);

    public Traffic WithMessage(int bytes, bool isPeriodic) =>
        new(Messages + 1, Bytes + bytes, Periodic + (isPeriodic ? 1 : 0), DeviceRequests);
}
