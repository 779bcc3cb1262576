# shellcheck shell=bash
# Chooses, runs and resumes the stages of tests/run, which declares them.

stages=() # all names, in order
declare -A stage_levels=() stage_need=() stage_command=()
declare -A plan=() # by stage: run, or passed if it is skipped for that reason
passed=0 failed=0 skipped=0
record='' # the file of the stages and tests that have passed on these sources; empty for none
resumes=false next_hash_s=0

# declare_stage NAME LEVELS NEED COMMAND: LEVELS lists the levels that include the stage. NEED is an
# earlier stage whose result it uses, or empty. The command is split at spaces.
declare_stage() {
  stages+=("$1")
  stage_levels[$1]=$2 stage_need[$1]=$3 stage_command[$1]=$4
}

source_files() {
  if [[ -e .git ]] && git ls-files -z --cached --others --exclude-standard 2>/dev/null; then return; fi
  find . \( -name build -type d -o -name .git -o -name node_modules -o -name __pycache__ \) -prune -o -type f -print0
}

# Covers the names and contents of all sources, committed or not, and the variables that choose random cases.
hash_of_sources() {
  {
    echo "${RANDOM_SEED:-} ${RC_PARAMS:-}"
    source_files | sort -zu | xargs -0 sha1sum 2>/dev/null || true # Git also lists deleted files
  } | sha1sum | cut -c 1-16
}

# open_record VARIANT RESUME: passes count only within a variant. Unless RESUME is true, they are only written.
open_record() {
  record=build/passed/$1-$(hash_of_sources) resumes=$2
  if $resumes && [[ ${CI:-} == true ]]; then
    echo "tests/run: CI never resumes"
    resumes=false
  fi
  mkdir -p build/passed
  touch "$record"
}

# record_pass NAME: records nothing if the sources have changed since the start.
record_pass() {
  [[ -n $record ]] || return 0
  if ((SECONDS >= next_hash_s)) || [[ -v stage_command[$1] ]]; then # hashing takes too long to follow each test
    [[ $record == *-"$(hash_of_sources)" ]] || return 0
    next_hash_s=$((SECONDS + 10))
  fi
  echo "$1" >>"$record"
}

# forget_pass STAGE: a stage that fails now must not be skipped for an earlier pass.
forget_pass() {
  [[ -n $record ]] || return 0
  sed -i "/^$1\$/d" "$record"
  $resumes || sed -i "/^$1: /d" "$record"
}

passed_tests_of() { [[ -z $record ]] || sed -n "s/^$1: //p" "$record"; }

# resumable_ctest STAGE EXCLUDED COMMAND...: runs ctest without the tests that match EXCLUDED or have passed,
# and records each further pass at once.
resumable_ctest() {
  local name=$1 left line options=(-E "$2")
  if [[ -n $(passed_tests_of "$name") ]]; then
    # Their names would be too many for a regular expression. -I takes positions among the chosen tests.
    left=$("${@:3}" "${options[@]}" -N | sed -nE 's/^ *Test +#[0-9]+: //p' |
      { grep -nvxFf <(passed_tests_of "$name") || true; } | cut -d : -f 1 | paste -sd ,) || return
    [[ -n $left ]] || return 0
    options+=(-I "0,0,0,$left")
  fi
  "${@:3}" "${options[@]}" | while IFS= read -r line; do
    echo "$line"
    if [[ $line =~ ^\ *[0-9]+/[0-9]+\ Test\ +#[0-9]+:\ ([^ ]+)\ [.\ ]*Passed ]]; then
      record_pass "$name: ${BASH_REMATCH[1]}"
    fi
  done
}

will_run() { [[ ${plan[$1]:-} == run ]]; }

# plan_stages LEVEL [NAME...]: plans the named stages, or else those of the level. A stage that another needs
# runs even if it has passed, since its files may have been rebuilt from other sources.
plan_stages() {
  local name chosen=("${@:2}")
  for name in "${stages[@]}"; do
    if [[ $# -eq 1 && " ${stage_levels[$name]} " == *" $1 "* ]]; then chosen+=("$name"); fi
  done
  for name in "${chosen[@]}"; do
    if [[ -z ${stage_command[$name]:-} ]]; then
      echo "tests/run: there is no stage '$name'; tests/run --all --list names them" >&2
      exit 2
    fi
    if $resumes && grep -qxF "$name" "$record"; then
      : "${plan[$name]:=passed}"
      continue
    fi
    while [[ -n $name ]]; do
      plan[$name]=run
      name=${stage_need[$name]}
    done
  done
}

list_stages() {
  local name
  for name in "${stages[@]}"; do
    case ${plan[$name]:-} in
      run) echo "$name" ;;
      passed) printf '%-34s%s\n' "$name" 'has passed on these sources' ;;
    esac
  done
}

# run_planned_stages HOOK: calls HOOK with the name of each stage that has run. After a failed stage, those that
# do not need its result still run.
run_planned_stages() {
  local name need command earlier
  local -A succeeded=()
  mkdir -p build/log
  for name in "${stages[@]}"; do
    need=${stage_need[$name]}
    if [[ ${plan[$name]:-} == passed ]]; then
      printf '%-34s%s\n' "$name" 'skipped: it has passed on these sources'
      skipped=$((skipped + 1))
    elif will_run "$name" && [[ -n $need && -z ${succeeded[$need]:-} ]]; then
      printf '%-34s%s\n' "$name" "not run: it needs '$need'"
    elif will_run "$name"; then
      forget_pass "$name"
      earlier=$(passed_tests_of "$name" | wc -l)
      read -ra command <<<"${stage_command[$name]}"
      if run_stage "$name" "${command[@]}"; then succeeded[$name]=true; fi
      [[ $earlier -eq 0 ]] || echo "      skipped: $earlier of its tests, which have passed on these sources (see $record)"
      skipped=$((skipped + earlier))
      "$1" "$name"
    fi
  done
}

# run_stage NAME COMMAND...: runs the command with its output in a log. Counts the tests that ctest ran, or
# one where there were none. Exit status 77 skips the stage; the last line of the log says why.
run_stage() {
  local name=$1 start=$SECONDS log total bad user system status=0 not_run failed_before=$failed
  shift
  log=build/log/${name// /_}.log
  printf '%-34s' "$name"
  { TIMEFORMAT='%0U %0S'; time "$@" >"$log" 2>&1; } 2>"$log.cpu" &
  show_progress $! "$name" "$log"
  wait $! || status=$?
  if [[ $status -eq 77 ]]; then
    echo "skipped: $(tail -n 1 "$log")"
    count_skipped "$name"
    return 0
  fi
  mapfile -t not_run < <(sed -nE 's/^\s+[0-9]+ - (.+) \(Skipped\)$/\1/p' "$log")
  # ctest omits the count of failures if there are none.
  if read -r total bad < <(sed -nE 's/^.*tests passed(, ([0-9]+) tests? failed)? out of ([0-9]+)$/\3 \2/p' "$log"); then
    bad=${bad:-0}
    [[ $status -eq 0 || $bad -gt 0 ]] || bad=1 total=$((total + 1))
  else
    total=1 bad=$((status != 0))
  fi
  passed=$((passed + total - bad - ${#not_run[@]})) failed=$((failed + bad))
  if [[ $status -eq 0 ]]; then
    read -r user system < <(tail -n 1 "$log.cpu")
    printf 'passed  %4d s, CPU %4d s\n' $((SECONDS - start)) $((user + system))
    show_slowest "$log"
  else
    printf 'FAILED  %4d s\n' $((SECONDS - start))
    show_failure "$log"
  fi
  count_skipped "${not_run[@]}"
  if [[ $failed -eq $failed_before ]]; then record_pass "$name"; fi
  return "$status"
}

# count_skipped NAME...: counts stages or tests as skipped, or in CI as failed if no reason is listed.
count_skipped() {
  local name
  for name; do
    if [[ ${CI:-} != true ]] || grep -qxE -f <(grep '^[^#]' tests/allowed_skips.txt) <<<"$name"; then
      skipped=$((skipped + 1))
    else
      echo "    FAILED: $name was skipped, and tests/allowed_skips.txt gives no reason"
      failed=$((failed + 1))
    fi
  done
}

# show_progress PID NAME LOG: on a terminal, says how many steps or tests of a stage are done while it runs.
show_progress() {
  [[ -t 1 ]] || return 0
  while kill -0 "$1" 2>/dev/null; do
    printf '\r%-34s%s' "$2" "$(tail -c 500 "$3" | grep -oE '\[ *[0-9]+/[0-9]+\]|^ *[0-9]+/[0-9]+ Test' | tail -n 1 | tr -d '[] Test')"
    sleep 1
  done
  printf '\r\e[K%-34s' "$2"
}

# show_slowest LOG: the five tests of ctest that took longest, if they took a second or more.
show_slowest() {
  sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#[0-9]+: ([^ ]+) .* ([0-9]+)\.[0-9]+ sec.*/\2 s  \1/p' "$1" |
    sort -rn | sed -n '/^0 /d; 1,5s/^/      /p'
}

# show_failure LOG: the end of the log, without the lines that report success.
show_failure() {
  local dull='^ *[0-9]+/[0-9]+ Test .*( Passed |Skipped )|\(Skipped\)$|^ *Start +[0-9]+: |^\[[0-9]+/[0-9]+\] |^-- |^Preset CMake|^  [A-Z_]+="|^[0-9]+ warnings generated'
  { grep -vE "$dull" "$1" || true; } | grep -v '^ *$' | tail -n 80 | sed 's/^/    /'
}
