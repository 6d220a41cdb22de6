# shellcheck shell=sh
# Estimates and progress lines for the long steps of ./assay. Other scripts source this file.

# with_progress REPORTER COMMAND...: runs the command, and meanwhile prints what the reporter says,
# which gets the seconds so far.
with_progress() {
  # The pipe closes however this shell ends, and that ends the reports.
  progress_pipe=$(mktemp -u) && mkfifo -m 600 "$progress_pipe" || return
  # shellcheck disable=SC2094
  (
    rm "$progress_pipe"
    began=$(date +%s)
    while timeout --foreground "${ASSAY_PROGRESS_SECONDS:-20}" cat; [ $? = 124 ]; do
      echo "assay: $("$1" $(($(date +%s) - began)))" >&2
    done
  ) <"$progress_pipe" >/dev/null 9>&- &
  shift
  { "$@" 8>&-; } 8>"$progress_pipe"
}

# awk with the model of compile times (docs/internals/measurements.md), in CPU seconds.
estimate() { # PROGRAM ARGUMENT...
  estimate_program=$1
  shift
  awk -v cores="$(nproc)" -v unit_cost=5 '
    function source_cost(file,   line, bytes) {
      while ((getline line <file) > 0) bytes += length(line) + 1
      close(file)
      return bytes / 4000
    }
    function rough(seconds) {
      return seconds < 45 ? "under a minute" : "about " int(seconds / 60 + 0.5) " min"
    }
    '"$estimate_program" "$@"
}

# announce_first_build ROOT COMMAND: needs neither packages nor a configured build.
announce_first_build() {
  # shellcheck disable=SC2016
  find "$1" -path "$1/build" -prune -o -name '*.cc' -print | estimate '
    /_(bench|fuzz)\.cc$/ || (/_test\.cc$/ && command != "test") { next }
    { unit = $0; sub(/[^\/]*$/, /_test\.cc$/, unit); cost += source_cost($0) + (seen[unit]++ ? 0 : unit_cost) }
    END { print "assay: a first build takes " rough(cost / cores) " on " cores (cores > 1 ? " cores" : " core") }
  ' command="$2" - >&2
}

# weigh_steps ROOT BUILD: turns the lines of `ninja -n` into lines "COST OBJECT".
weigh_steps() {
  # shellcheck disable=SC2016
  estimate '
    $2 != "Building" { next }
    { source = $NF; sub(/\.o$/, "", source); cost = unit_cost }
    source ~ /\/Unity\// {
      while ((getline line <(build "/" source)) > 0)
        if (split(line, part, "\"") == 3) cost += source_cost(part[2])
      close(build "/" source)
    }
    { sub(/CMakeFiles\/[^\/]*\//, "", source); print cost + source_cost(root "/" source), $NF }
  ' root="$1" build="$2" -
}

# build_progress STEPS LOG SECONDS: says nothing at the start of a short build.
build_progress() {
  # shellcheck disable=SC2016
  estimate '
    FILENAME == steps { cost[$2] = $1; total += $1; units++; next }
    $2 == "Building" && $NF in cost { done += cost[$NF]; built++ }
    END {
      if (elapsed == 0 && total < 10) exit
      if (built == units) { print "linking"; exit }
      # The model counts as two minutes of observation, so that the first units do not decide.
      slowness = (elapsed + 120) / (done / cores + 120)
      left = (total - done) / (units - built < cores ? units - built : cores) * slowness
      printf "built %d of %d units (%d%% of the work), %s left\n", built, units, 100 * done / total, rough(left)
    }
  ' steps="$1" elapsed="$3" "$1" "$2"
}
