# What the scripts beside this share: figures of a line of JSON, and medians of values[key, 1..count[key]].

function text(name,   at) {
  if (!match($0, "\"" name "\":\"[^\"]*\"")) return ""
  at = RSTART + length(name) + 4
  return substr($0, at, RSTART + RLENGTH - 1 - at)
}

function figure(name,   at) {
  if (!match($0, "\"" name "\":[0-9.]+")) return ""
  at = RSTART + length(name) + 3
  return substr($0, at, RSTART + RLENGTH - at)
}

# Leaves the values of the key in sorted[1..count[key]].
function median(key,   n, i, j, value) {
  n = count[key]
  for (i = 1; i <= n; i++) {
    value = values[key, i]
    for (j = i - 1; j >= 1 && sorted[j] > value; j--) sorted[j + 1] = sorted[j]
    sorted[j + 1] = value
  }
  return n % 2 ? sorted[(n + 1) / 2] : (sorted[n / 2] + sorted[n / 2 + 1]) / 2
}
