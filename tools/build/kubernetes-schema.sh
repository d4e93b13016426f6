#!/usr/bin/env bash
# Rewrites the schema with which the server decodes Kubernetes objects. Needs Go.
# Usage: tools/build/kubernetes-schema.sh VERSION, the version of the Go module k8s.io/api, such as v0.38.0.
#
# Numbers and types come from the .proto files. JSON names, inlining and the omission of zero values
# are only in the Go struct tags, so protobuf descriptors would not be enough to print what kubectl prints.
set -euo pipefail
version=${1:?name a version of k8s.io/api, such as v0.38.0}
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
schema=$root/server/src/main/resources/dev/keelson/server/support/values/kubernetes-schema.txt

download() {
  (cd / && go mod download "$1@$version" && go list -m -f "{{.Dir}}" "$1@$version")
}

# describe PACKAGE DIRECTORY
describe() {
  awk -v package="$1" '
    FILENAME ~ /\.go$/ && /^type [A-Z][A-Za-z0-9]* struct/ { owner = $2; structs[owner] }
    FILENAME ~ /\.go$/ && !/^\t*\/\// && match($0, /protobuf:"[a-z0-9]*,[0-9]+/) {
      number = substr($0, RSTART, RLENGTH); sub(/.*,/, "", number)
      tag = $0; sub(/.*json:"/, "", tag); sub(/".*/, "", tag)
      tags[owner, number] = $0 ~ /json:"/ ? tag : $1
      pointers[owner, number] = $2 ~ /^\*/
    }
    FILENAME ~ /\.proto$/ && /^message / { owner = $2; printf "%s.%s", package, owner }
    FILENAME ~ /\.proto$/ && /^}/ { print "" }
    FILENAME ~ /\.proto$/ && /^  (optional|repeated|map<)/ {
      number = $5 + 0; type = $2; sub(/>/, "", type)
      sub(/^\.k8s\.io\.(api|apimachinery\.pkg(\.apis|\.api|\.util)?)\./, "", type); sub(/^int(32|64)$/, "int", type)
      shape = $1 == "optional" ? "" : $1 == "repeated" ? "[]" : "{}"
      tag = (owner, number) in tags ? tags[owner, number] : owner in structs || $3 != "items" ? $3 ",omitempty" : ""
      name = tag; sub(/,.*/, "", name)
      scalar = shape == "" && type ~ /^(string|bytes|int|bool)$/
      flag = name != "" && tag !~ /,omit/ ? "!" : ""
      if (!pointers[owner, number] && (tag ~ /,omitzero/ || (scalar && tag ~ /,omitempty/))) flag = "?"
      printf " %s:%s%s:%s%s", number, name, flag, shape, type
    }' "$2"/*.go "$2"/generated.proto
}

api=$(download k8s.io/api)
machinery=$(download k8s.io/apimachinery)
{
  cat <<TXT
# Derived from k8s.io/api and k8s.io/apimachinery $version by tools/build/kubernetes-schema.sh.
# Copyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0.
# Each line is a type and its fields, as NUMBER:NAME:TYPE. A field without a name is inlined.
# After the name, ? omits a zero value and ! prints null for an absent one. [] is a list, {} a map.
TXT
  describe meta.v1 "$machinery/pkg/apis/meta/v1"
  for file in "$api"/*/*/generated.proto; do
    directory=${file%/*}
    package=${directory#"$api"/}
    # The first label of the API group is the name of the directory, with one exception.
    package=${package/apiserverinternal/internal}
    describe "${package/\//.}" "$directory"
  done
} | grep -Ev '^[^ ]*List 1:[a-z]*:meta.v1.ListMeta' >"$schema"
