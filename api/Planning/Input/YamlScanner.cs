using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Cluster.Api.Planning.Input;

/// <summary>
/// The library's scanner, except that a comma stays until it is consumed. YamlDotNet's parser looks ahead twice after an anchored
/// scalar in a flow mapping, and would lose the comma of <c>{a: &amp;x 1, b: *x}</c>.
/// </summary>
internal sealed class YamlScanner(string text) : IScanner
{
    private readonly Scanner _inner = new(new StringReader(text));

    public Mark CurrentPosition => _inner.CurrentPosition;

    public Token? Current => _inner.Current;

    public bool MoveNext() => _inner.MoveNext();

    public bool MoveNextWithoutConsuming() => Current is FlowEntry || _inner.MoveNextWithoutConsuming();

    public void ConsumeCurrent() => _inner.ConsumeCurrent();
}
