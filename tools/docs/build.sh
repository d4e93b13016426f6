#!/usr/bin/env bash
# Builds the manual as an offline site in target/docs, and checks its links.
#   --built  use the classes of an earlier `./dev test --checks` instead of compiling the libraries
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

fail() {
  printf 'docs: %s\n' "$1" >&2
  exit "${2:-1}"
}

. tools/build/machine.sh
. .ci/programs.sh

site=$PWD/target/docs
book=$PWD/target/docs-book
decisions=docs/internals/adr

# Prints docs/SUMMARY.md with paths from the repository's root, and with the decision records.
contents() {
  sed -e 's,](,](docs/,; s,docs/\.\./,,' -e "s,($decisions),($decisions/index.md)," docs/SUMMARY.md |
    sed "\,($decisions/,r $book/decisions"
}

# Keeps the repository's layout, so that relative links need no change.
copy_pages() {
  local page
  for page in "$decisions"/*.md; do
    printf '  - [%s](%s)\n' "$(sed -n '1s/^# //p' "$page")" "$page"
  done >"$book/decisions"
  contents >"$book/src/SUMMARY.md"
  while read -r page; do
    grep -qF "]($page)" "$book/src/SUMMARY.md" || fail "$page is not in the table of contents. Add it to docs/SUMMARY.md"
    copy "$page" "$page"
    copy_linked_files "$page"
  done < <(find README.md CHANGELOG.md SECURITY.md docs tools/docs -name '*.md' ! -name SUMMARY.md)
  { printf '# Design decisions\n\n' && sed "s,^  ,,; s,$decisions/,," "$book/decisions"; } >"$book/src/$decisions/index.md"
}

# A missing file is left for the link check to report.
copy_linked_files() {
  local page=$1 text link path suffix
  text=$(<"$page")
  while read -r link; do
    path=$(dirname "$page")/$link
    suffix=
    if [ "$path" -ef "$decisions" ]; then
      suffix=/index.md
    elif [ -d "$path" ]; then
      fail "$page links to the directory $link, which the site cannot show. Link to a file"
    elif [ -f "$path" ]; then
      # Browsers would download source files instead of showing them.
      [[ $link =~ \.(png|svg|txt|json)$ ]] || suffix=.txt
      copy "$path" "$path$suffix"
    fi
    text=${text//"]($link)"/]($link$suffix)}
  done < <(grep -oE '\]\([^):# ]+\)' "$page" | sed '/\.md)$/d; s/^](//; s/)$//')
  printf '%s\n' "$text" >"$book/src/$page"
}

copy() {
  mkdir -p "$(dirname "$book/src/$2")"
  cp "$1" "$book/src/$2"
}

# Documents the libraries of the BOM together, so that they share links and a search index.
build_javadoc() {
  local module modules=() sources='' classes=''
  while read -r module; do
    grep -qE "^ {4,}<artifactId>keelson-${module##*/}<" integrations/bom/pom.xml || continue
    [ -d "$module/src/main/java" ] || continue
    modules+=("$module")
  done < <(sed -n 's,.*<module>\(.*\)</module>,\1,p' pom.xml)
  maven -q test-compile dependency:build-classpath "$profile" -Dproduct -Dmdep.outputFile=target/docs.class-path \
    -pl "$(IFS=, && echo "${modules[*]}")" -am
  for module in "${modules[@]}"; do
    sources+=:$module/src/main/java
    classes+=:$(<"$module/target/docs.class-path")
  done
  "$(find_jdk25)/bin/javadoc" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -quiet -notimestamp -Xdoclint:none \
    -d "$site/javadoc" -sourcepath "${sources#:}" -classpath "${classes#:}" -subpackages dev.keelson \
    -windowtitle "$title" -doctitle "$title Java API" -header '<a style="color: inherit" href="{@docRoot}/../index.html">Manual</a>'
}

case $* in
  '') profile=-Dquick ;;
  --built) profile=-Dbuilt ;;
  *) fail "unknown arguments '$*'; usage: ./dev docs [--built]" 2 ;;
esac
title="Keelson $(product_version)"

require_docs_tools || fail 'cannot install mdBook and lychee'
rm -rf "$book" "$site"
mkdir -p "$book/src"
cp tools/docs/{book.toml,manual.css} "$book"
copy_pages
MDBOOK_LOG=warn MDBOOK_BOOK__TITLE=$title mdbook build "$book" --dest-dir "$site"
build_javadoc
lychee --offline --include-fragments --no-progress --no-ignore --root-dir "$site" --extensions html "$site" ||
  fail 'the site has broken links'
echo "Open file://$site/index.html"
