# shellcheck shell=bash disable=SC2034  # "scenario" reads $failed
# How a phase states what it expects.
failed=0

check() { # what, then a command; the phase goes on if it fails
    local output
    if output=$("${@:2}" 2>&1); then
        echo "ok      $1"
    else
        echo "FAILED  $1"
        echo "            ${output//$'\n'/$'\n'            }"
        failed=1
    fi
}

must() { # like check, but the run ends if it fails
    local earlier=$failed
    failed=0
    check "$@"
    if [ $failed = 1 ]; then exit 1; fi
    failed=$earlier
}

soon() { # a command that succeeds within PATIENCE seconds
    local end=$((SECONDS + ${PATIENCE:-300}))
    while ((SECONDS < end)); do
        if "$@" >/dev/null 2>&1; then return; fi
        sleep 1
    done
    "$@"
}

prints() { # the whole output, then a command that succeeds
    local output
    output=$("${@:2}") || { echo "$output"; return 1; }
    [ "$output" = "$1" ] || { printf 'expected: %s\nbut got:  %s\n' "$1" "$output"; return 1; }
}

says() { # a part of the output, then a command that succeeds
    local output
    output=$("${@:2}" 2>&1) || { echo "$output"; return 1; }
    grep -qF -- "$1" <<<"$output" || { printf 'expected: %s\n%s\n' "$1" "$output"; return 1; }
}

refuses() { # a part of the output, then a command that fails
    local output
    if output=$("${@:2}" 2>&1); then echo "it succeeded: $output"; return 1; fi
    grep -qF -- "$1" <<<"$output" || { printf 'expected: %s\n%s\n' "$1" "$output"; return 1; }
}
