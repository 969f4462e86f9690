# Turns the --help of a command into its man page. From the environment: words, such as "clusterctl device add", and
# program_help, the help of the program itself.
BEGIN {
  depth = split(ENVIRON["words"], word, " ")
}

/^[A-Z][A-Za-z ]*:$/ {
  part = toupper(substr($0, 1, length($0) - 1))
  parts[++part_count] = part
  next
}

part == "DESCRIPTION" || part == "USAGE" {
  sub(/^ +/, "")
  if (part == "DESCRIPTION" && summary == "") {
    sub("^" word[1] "[:,] ", "")
    summary = $0
    $0 = toupper(substr($0, 1, 1)) substr($0, 2)
  }
  if ($0 == "") {
    is_new_paragraph = body[part] != ""
  } else {
    body[part] = body[part] (body[part] == "" ? "" : is_new_paragraph ? ".PP\n" : ".br\n") escape($0) "\n"
    is_new_paragraph = 0
  }
  next
}

# A row: the term, at least two spaces, and its meaning.
/^  [^ ]/ {
  row = substr($0, 3)
  gap = index(row "  ", "  ")
  term = substr(row, 1, gap - 1)
  meaning = substr(row, gap)
  sub(/^ +/, "", meaning)
  is_global = part == "OPTIONS" && depth > 1 && index(ENVIRON["program_help"], "\n  " term "  ") \
    && index(ENVIRON["program_help"], meaning)
  if (is_global) {
    next
  }
  body[part] = body[part] ".TP\n\\fB" escape(term) "\\fR\n" (meaning == "" ? "" : escape(meaning) "\n")
  if (part ~ /^COMMANDS/) {
    sub(/[ ,].*/, "", term)
    body[part] = body[part] "See " reference(name "-" term "(" section ")") ".\n"
  }
  next
}

NF && !is_global {
  sub(/^ +/, "")
  body[part] = body[part] ".br\n" escape($0) "\n"
}

END {
  if (summary == "" || body["USAGE"] == "") {
    print "cluster: the help of '" ENVIRON["words"] "' has no description or no usage" >"/dev/stderr"
    exit 1
  }
  sub(/[.;]( .*)?$/, "", summary)
  heading(summary)
  printf ".SH SYNOPSIS\n%s", body["USAGE"]
  if (depth > 1) {
    body["OPTIONS"] = body["OPTIONS"] (body["OPTIONS"] == "" ? "" : ".PP\n") \
      "The options of " reference(word[1] "(" section ")") " apply to every command.\n"
  }
  for (at = 1; at <= part_count; at++) {
    if (parts[at] != "USAGE") {
      printf ".SH %s\n%s", parts[at], body[parts[at]]
    }
  }
  for (at = 1; at < depth; at++) {
    parent = parent (at > 1 ? "-" : "") word[at]
    parents = parent "(" section ") " parents
  }
  see_also(depth > 1 ? parents : "clusterctl(1) clusterd(8) lockd(8) clusterd.yaml(5)")
}
