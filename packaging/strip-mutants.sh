#!/usr/bin/env bash
# packaging/strip-mutants.sh DIR, in a project's folder: copies each source file that has mutants to DIR without them, and prints
# its path. It blanks every statement "if (Mutants.IsOn(...)) { ... }" and every member but None of an enum named *Mutations.
# Line numbers stay. The shipped programs are compiled from these copies and without the class Mutants, so a mutant in any other
# form fails their build.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: packaging/strip-mutants.sh DIR" >&2; exit 2; }

without_mutants() {
  awk -v source="$PWD/$1" '
    function refuse(why) { print source "(" NR "): error: " why >"/dev/stderr"; failed = 1; exit 1 }
    # Under obj/ a file counts as generated, which turns nullable annotations off.
    BEGIN { print "#nullable enable\n#line 1 \"" source "\"" }
    { match($0, /^ */); depth = RLENGTH; text = substr($0, depth + 1) }
    part == "condition" {
      if (depth == own && text == "{") part = "body"
      else if (depth <= own) refuse("a mutant needs braces on lines of their own")
      else condition = condition text
      print ""; next
    }
    part == "body" {
      if (depth == own && text == "}") {
        part = "after"
        sub(/^if \(/, "", condition)
        while (gsub(/\([^()]*\)/, "", condition)) {}
        if (condition !~ /^Mutants\.IsOn *(\)|&&)/ || condition ~ /\|\|| \? /) refuse("only && may follow Mutants.IsOn(...)")
      }
      print ""; next
    }
    part == "after" && text != "" && text !~ /^\/\// {
      if (text ~ /^else( |$)/) refuse("a mutant has no else: write the true rule outside it")
      part = ""
    }
    text ~ /^if \(Mutants\.IsOn\(/ { part = "condition"; own = depth; condition = text; print ""; next }
    /^[a-z]+ enum [A-Za-z]+Mutations?( |$)/ { part = "enum" }
    part == "enum" && depth > 0 && text !~ /^None[ ,]/ { print ""; next }
    part == "enum" && text == "}" { part = "" }
    { print }
    END { if (!failed && part != "") refuse("a mutant does not end") }' "$1"
}

grep -rlE 'Mutants\.IsOn\(| enum [A-Za-z]+Mutations?\b' --include='*.cs' --exclude-dir=bin --exclude-dir=obj . | sort |
  while read -r file; do
    file=${file#./}
    mkdir -p "$(dirname "$1/$file")"
    without_mutants "$file" >"$1/$file.new"
    # An unchanged copy keeps its time, so that the project is not compiled again.
    if cmp -s "$1/$file.new" "$1/$file"; then rm "$1/$file.new"; else mv "$1/$file.new" "$1/$file"; fi
    echo "$file"
  done
