namespace Cluster.Fencing.Ipmi.Session;

/// <summary>How role and user name are written in RAKP. In every form both sides prove that they know the password.</summary>
internal enum LoginForm
{
    /// <summary>As specified.</summary>
    Standard,

    /// <summary>The proof in RAKP 3 leaves the name-only bit out of the role (ipmitool's <c>intelplus</c>).</summary>
    PlainRole,

    /// <summary>The same, and the name is padded to 16 bytes everywhere but in that proof (FreeIPMI's <c>intel20</c>).</summary>
    PaddedName,
}
