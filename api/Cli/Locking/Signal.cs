namespace Cluster.Api.Cli.Locking;

/// <summary>A signal that has arrived.</summary>
/// <param name="Number">Its number on Linux.</param>
/// <param name="IsFromKeyboard">The terminal sent it to its whole foreground group, for Ctrl-C or the quit key.</param>
internal readonly record struct Signal(int Number, bool IsFromKeyboard);
