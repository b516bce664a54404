# shellcheck shell=bash
# What the scripts that make packages share. They source it after tools/common.sh.

# Gives all files the time of the commit, so that whoever packs it again gets the same bytes.
use_commit_time() {
    SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "${root:?}" log -1 --no-show-signature --format=%ct 2>/dev/null || date +%s)}
    export SOURCE_DATE_EPOCH
}

# pack FOLDER ENTRY...: a tar file on standard output, the same whoever makes it.
pack() {
    tar --directory "$1" --create --sort=name --format=gnu --owner=0 --group=0 --numeric-owner \
        --mtime="@$SOURCE_DATE_EPOCH" "${@:2}"
}

finished() { say "$(du -sh "$1" | cut -f1)  ${1#"$root"/}"; }
