# Turns the configuration reference into a man page: headings, paragraphs, lists, code blocks, and tables of keys.

# A link keeps only its text, and code is bold.
function inline(text,    link, count, piece, at, roff) {
  while (match(text, /\[[^][]+\]\([^)]*\)/)) {
    link = substr(text, RSTART + 1, RLENGTH - 1)
    text = substr(text, 1, RSTART - 1) substr(link, 1, index(link, "](") - 1) substr(text, RSTART + RLENGTH)
  }
  gsub(/\*\*/, "", text)
  gsub(/^ +| +$/, "", text)
  count = split(text, piece, "`")
  for (at = 1; at <= count; at++) {
    roff = roff (at % 2 ? escape(piece[at]) : "\\fB" escape(piece[at]) "\\fR")
  }
  return roff
}

# Splits a table's row; "\|" is part of a cell.
function cells(row, cell,    count, at) {
  gsub(/\\\|/, "\001", row)
  count = split(substr(row, 2), cell, "|") - 1
  for (at = 1; at <= count; at++) {
    gsub("\001", "|", cell[at])
    cell[at] = inline(cell[at])
  }
  return count
}

/^```/ {
  is_code = !is_code
  print is_code ? ".PP\n.RS\n.nf" : ".fi\n.RE"
  next
}

is_code {
  print escape($0)
  next
}

/^# / {
  heading("the configuration file of clusterd")
  print ".SH SYNOPSIS\n\\fI/etc/cluster/clusterd.yaml\\fR\n.SH DESCRIPTION"
  next
}

/^##/ {
  sub(/^#+ /, "")
  print ".SS " inline($0)
  next
}

/^\|[-|: ]+$/ || /^<!--/ {
  next
}

/^\|/ && !columns {
  columns = cells($0, title)
  next
}

/^\|/ {
  cells($0, value)
  notes = ""
  for (column = 2; column < columns; column++) {
    if (value[column] != "") {
      notes = notes " (" (value[column] == "required" ? "" : title[column] ": ") value[column] ")"
    }
  }
  print ".TP\n" value[1] notes "\n\\&" value[columns]
  next
}

/^- / {
  print ".IP \\(bu 2\n" inline(substr($0, 3))
  is_in_paragraph = 1
  next
}

NF {
  print (is_in_paragraph ? "" : ".PP\n") inline($0)
  is_in_paragraph = 1
  next
}

{
  is_in_paragraph = columns = 0
}

END {
  see_also("clusterd(8) clusterctl-settings(1)")
}
