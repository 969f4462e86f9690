using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>What the issuer does next for one worker. Each step can be repeated.</summary>
internal abstract record IssuerStep
{
    /// <summary>Puts an entry into the roster.</summary>
    public sealed record Publish(RosterEntry Entry) : IssuerStep;

    /// <summary>Takes an entry out of the roster.</summary>
    public sealed record Forget(string Name) : IssuerStep;

    public sealed record Add(string Name, string Address) : IssuerStep;

    public sealed record Move(string Name, string Address) : IssuerStep;

    public sealed record Drain(string Name, bool On) : IssuerStep;

    /// <summary>Sets or removes <see cref="Membership.NodeLabels.Cordoned"/>.</summary>
    public sealed record Cordon(NodeDocument Member, bool On) : IssuerStep;

    public sealed record Remove(string Name) : IssuerStep;

    public sealed record Sign(Applicant Applicant) : IssuerStep;

    public sealed record Deny(Applicant Applicant, string Reason) : IssuerStep;

    public sealed record Wait(string Reason) : IssuerStep;
}
