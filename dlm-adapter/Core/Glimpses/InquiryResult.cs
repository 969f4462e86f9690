namespace Cluster.Locks.Mastering;

/// <summary>The end of an inquiry; <paramref name="Report"/> is null unless the master answered.</summary>
public readonly record struct InquiryResult(ulong Inquiry, InquiryEnd End, MasterReport? Report = null);
