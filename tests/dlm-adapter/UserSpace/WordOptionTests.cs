using System.CommandLine;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class WordOptionTests
{
    private const string Required = "--membership-socket m --client-socket c --listen 127.0.0.1:0 --space s";

    [Theory]
    [InlineData("", Evidence.ConfirmedByHuman, LogLevel.Information)]
    [InlineData("--evidence observed-off --log-level warn", Evidence.ObservedOff, LogLevel.Warning)]
    [InlineData("--evidence FabricCut --log-level info", Evidence.FabricCut, LogLevel.Information)]
    [InlineData("--evidence selffenced --log-level Debug", Evidence.SelfFenced, LogLevel.Debug)]
    public void Words_are_taken_in_both_spellings(string options, Evidence evidence, LogLevel level)
    {
        RootCommand command = Server.Program.Command();
        ParseResult parsed = command.Parse($"{Required} {options}");
        Assert.Empty(parsed.Errors);
        Assert.Equal(evidence, command.Options.OfType<WordOption<Evidence>>().Single().Read(parsed));
        Assert.Equal(level, command.Options.OfType<WordOption<LogLevel>>().Single().Read(parsed));
    }

    [Theory]
    [InlineData("off")]
    [InlineData("self-fenced,lease-expired")]
    public void Another_word_is_answered_with_the_known_ones(string word) => Assert.Contains(
        "observed-off", Assert.Single(Server.Program.Command().Parse($"{Required} --evidence {word}").Errors).Message);
}
