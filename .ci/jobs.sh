# shellcheck shell=bash
# Runs steps of CI side by side, and prints the output of each in one piece.
# The including script sets $tools to a temporary directory.

job_titles=()
job_ids=()

# start_job TITLE COMMAND...
start_job() {
  echo "ci: $1"
  job_titles+=("$1")
  shift
  "$@" </dev/null >"${tools:?}/job-${#job_ids[@]}.log" 2>&1 &
  job_ids+=("$!")
}

# with_low_priority COMMAND...: for a job that must not slow a longer one down.
with_low_priority() {
  renice -n 10 -p "$BASHPID" >/dev/null || true
  "$@"
}

# Waits for all jobs, and fails if one has failed. The output of those comes last.
finish_jobs() {
  local i failed=()
  for i in "${!job_ids[@]}"; do
    if wait "${job_ids[i]}"; then cat "$tools/job-$i.log"; else failed+=("$i"); fi
  done
  for i in "${failed[@]}"; do
    cat "$tools/job-$i.log"
    echo "ci: failed while ${job_titles[i]}" >&2
  done
  job_titles=()
  job_ids=()
  [ "${#failed[@]}" = 0 ]
}
