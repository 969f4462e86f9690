# What all man pages share. Takes the variables name and section, and date and version from the environment.
BEGIN {
  glyph["\\"] = "\\e"
  glyph["-"] = "\\-"
  glyph["'"] = "\\(aq"
  glyph["\""] = "\\(dq"
  glyph["`"] = "\\(ga"
  glyph["^"] = "\\(ha"
  glyph["~"] = "\\(ti"
  # A long list of choices may be broken after each.
  glyph["|"] = "|\\:"
}

function escape(text,    escaped, at, character) {
  for (at = 1; at <= length(text); at++) {
    character = substr(text, at, 1)
    escaped = escaped (character in glyph ? glyph[character] : character)
  }
  return (text ~ /^\./ ? "\\&" : "") escaped
}

function heading(summary) {
  printf ".TH \"%s\" %s %s \"clusterd %s\" \"Cluster Manual\"\n", toupper(name), section, ENVIRON["date"], ENVIRON["version"]
  # No hyphenation and no justification: the text is full of option names.
  print ".nr HY 0\n.nh\n.ds AD l\n.ad l\n.SH NAME"
  print escape(name) " \\- " escape(summary)
}

# pages: such as "clusterd(8) lockd(8)".
function see_also(pages,    count, page, at, separator) {
  print ".SH SEE ALSO"
  count = split(pages, page, " ")
  for (at = 1; at <= count; at++) {
    if (page[at] != name "(" section ")") {
      printf "%s%s", separator, reference(page[at])
      separator = ",\n"
    }
  }
  print "\n.PP\nThe manual: \\fI/usr/share/doc/clusterd/README.md\\fR"
}

function reference(page) {
  return "\\fB" escape(substr(page, 1, length(page) - 3)) "\\fR" substr(page, length(page) - 2)
}
