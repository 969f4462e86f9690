using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;
using Cluster.Fencing;
using Cluster.Runtime;
using Cluster.Transport.Security;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>A new node's files: those of a member, without what belongs to that machine alone.</summary>
internal sealed partial class ShareDraft
{
    /// <summary>Not copied as they are.</summary>
    private static readonly string[] s_ownKeys =
    [
        "cluster", "node", "joined", "nodes", "dataDirectory", "peerTls", "api", "members", "fencing", "watchdog", "poisonPill",
        "quorum",
    ];

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly List<string> _sections = [];
    private readonly ModelNode _model;
    private readonly NodeDocument _node;
    private readonly NodeMove _move;
    private readonly CarriedFiles _carried;

    public ShareDraft(ModelNode model, NodeDocument member, NodeDocument node, ShareRequest request)
    {
        (_model, _node, _move) = (model, node, new NodeMove(member, node));
        _carried = new CarriedFiles(model.Places.Configuration, _files);
        YamlMap root = model.Read();
        AddApi(root.Map("api"), root.Map("peerTls"));
        Add("members", root.Map("members"), ("socket", YamlText.Quoted(NodePlaces.Machine.MemberSocket)));
        Add("fencing", root.Map("fencing"), ("identities", request.Identities is [] ? null : YamlText.List(request.Identities)));

        // The daemon checks a file's settings against each other, so they stay together. Two-node mode is about other nodes.
        Add("quorum", root.Map("quorum"), ("twoNode", null), ("twoNodeFavoured", null));
        AddOtherSections(root);

        string? watchdog = request.Watchdog is "none" ? null : request.Watchdog
            ?? (root.Has("watchdog") && !node.Arbiter ? root.Map("watchdog").Text("device") ?? "/dev/watchdog" : null);
        if (watchdog is not null)
        {
            Add("watchdog", root.Map("watchdog"), ("device", YamlText.Quoted(watchdog)));
            Add("poisonPill", root.Map("poisonPill"));
        }

        if (!node.Arbiter)
        {
            AddLockd();
        }

        Joining = new JoiningNode(
            watchdog, watchdog is null ? [] : root.Map("poisonPill").OneOrMore("devices"), node.Arbiter ? null : KernelDropIns())
        {
            LoadsDriver = root.Map("watchdog").Has("module"),
        };
        NoteWhatStays(root);
    }

    public JoiningNode Joining { get; }

    /// <summary>What the operator has to do by hand.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Adds the secrets and other files with which the node fences the others.</summary>
    public void Carry(IEnumerable<FenceDeviceSpec> devices)
    {
        devices.SelectMany(device => device.Parameters.Values).ToList().ForEach(value => _carried.Add(value));
        string[] variables = _carried.Add(Share.DaemonEnvironment) is { } name ? _files[name].Split('\n') : [];
        _carried.Left.ExceptWith(variables.Select(line => $"env:{line.Split('=')[0].Trim()}"));
        if (_carried.Left.Count > 0)
        {
            Notes.Add($"The share can't hold these; provide them on {_node.Name}: {string.Join(", ", _carried.Left)}");
        }
    }

    /// <summary>The share, without the node's certificate and key.</summary>
    public Share ToShare(string cluster, IEnumerable<JoinPeer> founders)
    {
        string[] lines =
        [
            "# Written by 'clusterctl share'. docs/reference/configuration.md describes every key.",
            $"cluster: {YamlText.Scalar(cluster)}",
            $"node: {YamlText.Scalar(_node.Name)}",
            "joined: true",
            "",
            "# The initial members, and this node. The other nodes and the settings come from the cluster.",
            "nodes:",
            .. founders.Append(new JoinPeer(_node.Id, _node.Name, _node.Addresses)).Select(peer =>
                $"  - {{ id: {peer.Id}, name: {YamlText.Scalar(peer.Name)}, addresses: {YamlText.List(peer.Addresses)} }}"),
            "",
            $"dataDirectory: {YamlText.Quoted(NodePlaces.Machine.Data)}",
            $"peerTls: {{ ca: {Share.Authority}, {NodeFiles.Certificate(_node.Name)} }}",
            .. _sections,
        ];
        _files[Share.Configuration] = string.Join('\n', lines) + "\n";
        _files[Share.Authority] = CertificateFolder.ReadText(_model.Authority);
        return Share.Of(cluster, _node.Name, _node.Id, NodeMove.Parse(_node.Addresses[0]).Host, _files, Joining);
    }

    /// <summary>Copies a section. The given keys get the given YAML, and null leaves one out.</summary>
    private void Add(string name, YamlMap map, params (string Key, string? Value)[] own)
    {
        string[] lines =
        [
            .. own.Where(each => each.Value is not null).Select(each => $"  {each.Key}: {each.Value}"),
            .. map.Keys().Except(own.Select(each => each.Key)).Select(key => $"  {YamlText.Scalar(key)}: {Copy(map, key)}"),
        ];
        _sections.AddRange(lines.Length > 0 ? [$"{name}:", .. lines] : lines);
    }

    private string Copy(YamlMap map, string key)
    {
        _carried.Add(map.Node(key)!, key);
        return YamlText.Of(map.Node(key)!);
    }

    private void AddApi(YamlMap api, YamlMap peer)
    {
        YamlMap tls = api.Map("tls");
        string folder = _model.Places.Configuration;
        string clients = tls.FullPath("clients", folder) is not { } path ? ""
            : $", clients: {(path == _model.Authority ? Share.Authority : Copy(tls, "clients"))}";
        if (tls.FullPath("certificate", folder) is { } certificate && certificate != peer.FullPath("certificate", folder))
        {
            Notes.Add($"{_model.Name} has a separate certificate for HTTPS. {_node.Name} shows its node certificate.");
        }

        PeerAddress old = Noted(NodeMove.Parse(api.Text("listen") ?? "127.0.0.1:7200"), "api.listen");
        PeerAddress listen = _move.Listen(old);
        bool hasTls = tls.Has("certificate");
        string url = $"\"{(hasTls ? "https" : "http")}://{_move.Reached(old)}\"";
        Add(
            "api",
            api,
            ("listen", $"\"{listen}\""),
            ("advertise", NodeMove.IsLoopback(listen.Host) ? null : url),
            ("tls", hasTls ? $"{{ {NodeFiles.Certificate(_node.Name)}{clients} }}" : null),
            ("socket", YamlText.Quoted(NodePlaces.Machine.ApiSocket)));
    }

    private void AddOtherSections(YamlMap root)
    {
        foreach (string key in root.Keys().Except(s_ownKeys).Where(key => !key.StartsWith("x-", StringComparison.Ordinal)))
        {
            // The daemon refuses a file whose own secrets it can't read.
            string? secret = root.Node(key)!.AllNodes.OfType<YamlScalarNode>().Select(scalar => scalar.Value ?? "")
                .FirstOrDefault(value => SecretSource.IsReference(value) && _carried.Add(value) is null);
            if (secret is null)
            {
                _sections.Add($"{key}: {Copy(root, key)}");
            }
            else
            {
                Notes.Add($"The section '{key}' is left out. Copy it from {_model.Name} once {_node.Name} has {secret}.");
            }
        }
    }

    /// <summary>The comments stay, because the first decides lockd's default networks.</summary>
    private void AddLockd()
    {
        string text = _model.LockdOptions;
        if (!OwnLockdOption().IsMatch(text))
        {
            return;
        }

        _files[Share.LockdOptions] = OwnLockdOption().Replace(text, match =>
        {
            (string option, string value) = (match.Groups["option"].Value, match.Groups["value"].Value);
            if (option == "grpc-listen")
            {
                Notes.Add($"lockd's --grpc-listen is left out, because it needs a certificate for {_node.Name}.");
            }

            if (option is not ("listen" or "advertise"))
            {
                return "";
            }

            PeerAddress old = IPEndPointOf(value) ?? NodeMove.Parse(value);
            Noted(old, $"lockd's --{option}");
            return $"--{option} {(option == "listen" ? _move.Listen(old) : _move.Reached(old))}";
        });
    }

    /// <summary>lockd also takes port 0.</summary>
    private static PeerAddress? IPEndPointOf(string text) =>
        System.Net.IPEndPoint.TryParse(text, out System.Net.IPEndPoint? point) ? new($"{point.Address}", point.Port) : null;

    private PeerAddress Noted(PeerAddress address, string place)
    {
        if (_move.IsForeign(address))
        {
            Notes.Add($"{place} is {address} on {_model.Name}. {_node.Name} gets {_move.Reached(address)}; check that.");
        }

        return address;
    }

    /// <summary>They are copied because all nodes must use one protocol.</summary>
    private Dictionary<string, string>? KernelDropIns() => !_model.RunsKernelLocks ? null : _model.DropIns(Services.KernelUnit)
        .ToDictionary(file => file.Key, file => KernelAddress().Replace(file.Value, match =>
            _move.Reached(Noted(new PeerAddress(match.Value, 21064), $"{Services.KernelUnit}'s --address")).Host));

    private void NoteWhatStays(YamlMap root)
    {
        string?[] folders =
        [
            root.Map("fencing").FullPath("plugIns", _model.Places.Configuration),
            root.Map("hooks").FullPath("directory", _model.Places.Configuration),
            .. ((string[])["clusterd", "lockd"]).Where(unit => _model.DropIns(unit).Count > 0).Select(_model.Places.DropIns),
        ];
        _carried.Left.UnionWith(folders.OfType<string>());
        if (root.Map("fencing").Has("devices"))
        {
            Notes.Add($"{_node.Name} gets the devices in the file of {_model.Name}. Check that they fence {_model.Name} too.");
        }
    }

    [GeneratedRegex(
        """--(?<!^[ \t]*[#;].*)(?<option>listen|advertise|grpc-(listen|ca|cert|key))[ \t=]+(?<value>[^\s"'\\]+)""",
        RegexOptions.Multiline)]
    private static partial Regex OwnLockdOption();

    [GeneratedRegex(@"(?<=--address[ =])[^\s""'\\]+")]
    private static partial Regex KernelAddress();
}
