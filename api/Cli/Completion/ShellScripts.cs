namespace Cluster.Api.Cli.Completion;

/// <summary>
/// The scripts. Each asks the program itself for what may follow: <c>clusterctl '[suggest:POSITION]' ' WORDS'</c>. The words are those after the program's name, as typed up to the cursor.
/// They begin with a space, so that none of them is taken for an option of the question. Options are offered once a dash is typed.
/// </summary>
internal static class ShellScripts
{
    private const string Bash = """
        # bash completion for clusterctl. Load it with: source <(clusterctl completion bash)
        _clusterctl() {
            local typed="${COMP_LINE:0:COMP_POINT}" word="${COMP_WORDS[COMP_CWORD]}"
            typed="${typed#"${typed%%[![:space:]]*}"}"
            typed=" ${typed#*[[:space:]]}"
            COMPREPLY=()
            local each
            while IFS= read -r each; do
                [[ -z "$word" && "$each" == [-/]* ]] && continue
                [[ -n "$each" && "$each" == "$word"* ]] && COMPREPLY+=("$each")
            done < <("$1" "[suggest:${#typed}]" "$typed" 2>/dev/null)
        }
        complete -o default -F _clusterctl clusterctl

        """;

    private const string Zsh = """
        #compdef clusterctl
        # zsh completion for clusterctl. Load it after compinit with: source <(clusterctl completion zsh)
        _clusterctl() {
            local typed=" ${(j: :)words[2,CURRENT-1]} $PREFIX"
            local -a found
            found=("${(@f)$("${words[1]}" "[suggest:${#typed}]" "$typed" 2>/dev/null)}")
            found=(${found:#})
            [[ -z "$PREFIX" ]] && found=(${found:#[-/]*})
            if (( ${#found} )); then
                compadd -a found
            else
                _files
            fi
        }
        # As a file in fpath, this script is itself the function, and its first call has to complete too.
        if [[ "${funcstack[1]}" == _clusterctl ]]; then
            _clusterctl "$@"
        else
            compdef _clusterctl clusterctl
        fi

        """;

    private const string Fish = """
        # fish completion for clusterctl. Load it with: clusterctl completion fish | source
        function __clusterctl_complete
            set -l before (commandline -opc)
            set -l typed " "(string join " " -- $before[2..-1] (commandline -ct))
            set -l found ($before[1] "[suggest:"(string length -- $typed)"]" $typed 2>/dev/null)
            if test -z (commandline -ct)
                string match -rv '^[-/]' -- $found
            else
                string join \n -- $found
            end
        end
        complete -c clusterctl -a "(__clusterctl_complete)"

        """;

    /// <summary>The shells that there is a script for.</summary>
    public static IReadOnlyList<string> Shells { get; } = ["bash", "zsh", "fish"];

    public static string Of(string shell) => shell switch
    {
        "bash" => Bash,
        "zsh" => Zsh,
        _ => Fish,
    };
}
