#!/usr/bin/env bash
# Named steps with a log each, and their summary; sourced by tools/test.
#
# A step passes if its command exits with 0. If the last line of its output is `N passed, N failed`, those
# numbers are added to the totals. Steps may run in subshells, so their results are kept in files.

# begin_steps FOLDER [MINUTES]: no step starts after that many minutes.
begin_steps() {
    logs=$1 minutes_allowed=${2:-} started=$SECONDS
    red='' green='' plain=''
    if [ -t 1 ] && [ "${CI:-}" != true ] && [ -z "${NO_COLOR:-}" ]; then
        red=$'\e[31m' green=$'\e[32m' plain=$'\e[0m'
    fi
    mkdir -p "$logs"
    exec {steps_lock}>"$logs/lock" {terminal}>&1 {announcements}>/dev/null
    if ! flock --nonblock "$steps_lock"; then
        echo "tools/test is already running in this checkout" >&2
        return 1
    fi
    rm -f "$logs"/*.log
    : >"$logs/results"
}

log_of() { echo "$logs/${1// /-}.log"; }

print_result() {
    local name=$1 passed=$2 failed=$3 seconds=$4 remark=$5 verdict="${green}good${plain}"
    if [ "$failed" -gt 0 ]; then verdict="${red}FAILED${plain}"; fi
    printf '%-24s%5d s  %s%s\n' "$name" "$seconds" "$verdict" "${remark:+, $remark}"
}

# record NAME PASSED FAILED SECONDS REMARK. Fails if the step has failed.
record() {
    printf '%s\t%s\t%s\t%s\t%s\n' "$@" >>"$logs/results"
    print_result "$@" >&"$terminal"
    # In a subshell, which SIGPIPE ends if nobody waits for steps any more.
    (echo >&"$announcements") 2>/dev/null
    [ "$3" -eq 0 ]
}

# step NAME COMMAND...
step() {
    local name=$1 log status=0 passed=0 failed=0 remark='' began=$SECONDS
    log=$(log_of "$name")
    shift
    if [ -n "$minutes_allowed" ] && [ $((SECONDS - started)) -ge $((60 * minutes_allowed)) ]; then
        record "$name" 0 1 0 "not run, since the time is up"
        return
    fi
    printf '%-24s         started\n' "$name" >&"$terminal"
    # A process that the command leaves behind must not hold the lock or the pipes.
    "$@" >"$log" 2>&1 </dev/null {steps_lock}>&- {terminal}>&- {announcements}>&- || status=$?
    if [[ $(tail -1 "$log" | tr -d '\0') =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]]; then
        passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]} remark=${BASH_REMATCH[0]}
    fi
    if [ "$status" -ne 0 ] && [ "$failed" -eq 0 ]; then failed=1 remark="exit status $status"; fi
    record "$name" "$passed" "$failed" $((SECONDS - began)) "$remark"
}

# side_by_side FIRST SECOND: runs two functions at once. The second can wait for steps of the first.
side_by_side() {
    local lane
    rm -f "$logs"/*.ended
    { exec {announcements}>&1; "$1"; : >"$logs/$1.ended"; } | { "$2"; : >"$logs/$2.ended"; }
    for lane in "$@"; do
        [ -e "$logs/$lane.ended" ] || record "$lane" 0 1 0 "ended before its last step"
    done
}

# after OTHER NAME COMMAND...: a step that waits for another one, and fails if that one has failed.
after() {
    local other=$1 failed more=true
    shift
    while failed=$(awk -F '\t' -v name="$other" '$1 == name { print $3 }' "$logs/results") &&
        [ -z "$failed" ] && $more; do
        read -r || more=false
    done
    if [ "$failed" = 0 ]; then step "$@"; else record "$1" 0 1 0 "not run, since \"$other\" failed"; fi
}

# The failed and skipped tests in a log of unittest or ctest, one a line. With unittest, the error follows.
notable_lines() {
    awk '/^(FAIL|ERROR): / { print "    " $0; wants_error = 1; next }
        /^SKIPPED: / { print "    " $0 }
        wants_error && /^[A-Za-z_][A-Za-z_.0-9]*(:|$)/ { print "        " substr($0, 1, 300); wants_error = 0 }
        /^\t *[0-9]+ - / { $1 = $1; print "    " $0 }' "$1" | head -n 40
}

# Prints the end of each failed step's log, then the summary. Fails if a step has failed.
end_steps() {
    local name passed failed seconds remark passed_total=0 failed_total=0
    while IFS=$'\t' read -r name passed failed seconds remark; do
        if [ "$failed" -gt 0 ] && [ -f "$(log_of "$name")" ]; then
            printf '\n--- the end of %s:\n' "$(log_of "$name")"
            tail -n 150 "$(log_of "$name")"
        fi
    done <"$logs/results"
    echo
    while IFS=$'\t' read -r name passed failed seconds remark; do
        print_result "$name" "$passed" "$failed" "$seconds" "$remark"
        if [ -f "$(log_of "$name")" ]; then notable_lines "$(log_of "$name")"; fi
        passed_total=$((passed_total + passed)) failed_total=$((failed_total + failed))
    done <"$logs/results"
    printf 'all of it took %d s\n' $((SECONDS - started))
    echo "$passed_total passed, $failed_total failed"
    [ "$failed_total" -eq 0 ] && [ "$passed_total" -gt 0 ]
}
