namespace Cluster.Fencing.Ipmi.Session;

/// <summary>One way to ask a BMC for a session.</summary>
/// <param name="Suite">The cipher suite.</param>
/// <param name="AsksHighestRole">Whether Open Session leaves the privilege level to the BMC; RAKP 1 always names it.</param>
/// <param name="Form">How the login is written.</param>
internal sealed record Offer(CipherSuite Suite, bool AsksHighestRole = false, LoginForm Form = LoginForm.Standard);
