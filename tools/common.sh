# What the scripts here share; sourced by them, from bash. Sets `root` and `jobs`.

# A bare machine may have no other UTF-8 locale.
export LC_ALL=C.UTF-8

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# One compiler a core, but no more than one for every 3 GiB that are free: a batch of files takes nearly that.
jobs=$(nproc)
room=$(awk '/^MemAvailable/ { print int($2 / 1024 / 1024 / 3) }' /proc/meminfo 2>/dev/null || true)
if [ -n "$room" ] && [ "$room" -lt "$jobs" ]; then jobs=$room; fi
if [ "$jobs" -lt 1 ]; then jobs=1; fi

# ccache keeps its files in the home directory, where there is one that can be written to.
if [ ! -w "${HOME:-/nonexistent}" ]; then export CCACHE_DIR=${CCACHE_DIR:-$root/build/ccache}; fi

# Writes to standard error, so that a script's standard output is that of the program it runs.
say() { printf '%s\n' "$*" >&2; }

gcc_needed=16 cmake_needed=4.4

# at_least NEEDED VERSION
at_least() { printf '%s\n' "$1" "$2" | sort --check=quiet --version-sort; }

# Puts a GCC and a CMake that are new enough first in PATH. Each is fetched into build/ only if PATH has none.
use_toolchain() {
    local name
    for name in g++ gcc c++ cc; do
        if at_least "$gcc_needed" "$("$name" -dumpversion 2>/dev/null)"; then continue; fi
        fetch_gcc "$(uname -m)" || return
        PATH=$root/build/gcc-$(uname -m)/commands:$PATH
    done
    if ! at_least "$cmake_needed" "$(cmake --version 2>/dev/null | awk 'NR == 1 { print $3 }')"; then
        "$root/tools/conda-tools" cmake || return
        # Its bin/ also has conda's openssl and xz, and CMake would search beside it for libraries.
        mkdir -p "$root/build/cmake/commands"
        ln -sf ../bin/cmake ../bin/ctest "$root/build/cmake/commands/" || return
        PATH=$root/build/cmake/commands:$PATH
    fi
}

# fetch_gcc MACHINE [SYSROOT]: makes build/gcc-MACHINE/commands, whose compilers use Debian's headers and libraries.
fetch_gcc() (
    local place=$root/build/gcc-$1 name own specs
    if [ ! -f "$root/tools/packages/gcc-$1-conda.txt" ]; then
        say "$(basename "$0"): no compiler is pinned for $1. Put GCC $gcc_needed or newer in PATH."
        return 1
    fi
    "$root/tools/conda-tools" "gcc-$1" || return
    exec 9>"$place.lock" && flock 9 || return
    if [ -d "$place/commands" ]; then return 0; fi
    own=$(echo "$place/lib/gcc/$1-conda-linux-gnu"/*)
    # Conda's specs make programs search its lib/, whose zlib and zstd would hide Debian's. These name Debian's
    # folders for the processor instead, and LD_RUN_PATH names one that has only the compiler's libraries.
    rm -f "$own/specs"
    specs=$("$place/bin/$1-conda-linux-gnu-gcc" -dumpspecs) || return
    printf '%s\n\n*multilib:\n.:../lib64:%s-linux-gnu ;\n\n' "$specs" "$1" >"$own/specs"
    mkdir -p "$place/commands.new"
    for name in g++ gcc c++ cc; do
        printf '#!/bin/bash\nLD_RUN_PATH=%q exec %q --sysroot=%q "$@"\n' \
            "$own" "$place/bin/$1-conda-linux-gnu-$name" "${2:-/}" >"$place/commands.new/$name" || return
    done
    chmod +x "$place/commands.new"/* && mv "$place/commands.new" "$place/commands"
)

# Whether a preset's folder was configured with a compiler that is too old, which CMake would keep using.
has_old_compiler() {
    local version
    version=$(sed -n 's/^set(CMAKE_CXX_COMPILER_VERSION "\(.*\)")$/\1/p' \
        "$root/build/$1"/CMakeFiles/*/CMakeCXXCompiler.cmake 2>/dev/null | sort --version-sort | head -1) || true
    [ -n "$version" ] && ! at_least "$gcc_needed" "$version"
}

# Configures a preset; further arguments go to CMake.
configure() {
    use_toolchain || return
    if has_old_compiler "$1"; then set -- "$@" --fresh; fi
    (cd "$root" && cmake --preset "$@")
}

# Builds a preset, or just one target of it.
build() {
    local preset=$1 target=${2:-all}
    use_toolchain || return
    (cd "$root" && cmake --build --preset "$preset" --target "$target" --parallel "$jobs")
}

# Reads Ninja's output, and says every so many seconds how far it is. Ninja itself is silent while a batch compiles,
# which takes minutes.
show_progress() {
    local line steps="no step" began=$SECONDS said=$SECONDS
    while IFS= read -r -t 1 line || [ $? -gt 128 ]; do
        if [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]]; then steps="${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} steps"; fi
        if ((SECONDS - said < $1)); then continue; fi
        said=$SECONDS
        say "$(printf 'Building: %s done after %d:%02d' "$steps" $(((said - began) / 60)) $(((said - began) % 60)))"
    done
}

# Builds the program. Shows the compiler's output only if it fails.
make_program() {
    local folder=$root/build/release log=$root/build/release/program-build.log
    mkdir -p "$folder"
    use_toolchain || return
    if [ ! -x "$folder/keyledger" ]; then say "Building keyledger; the first time takes a few minutes."; fi
    if ! (set -o pipefail && unset NINJA_STATUS && make_release 2>&1 | tee "$log" | show_progress 20); then
        cat "$log" >&2
        say "$(basename "$0"): the build failed; see the output above"
        return 1
    fi
}
# Ninja configures anew by itself where a CMakeLists.txt has changed, but does not know of the presets, or of a newly
# fetched compiler.
make_release() {
    local made=$root/build/release/build.ninja compiler=$root/build/gcc-$HOSTTYPE/commands
    if [ ! "$made" -nt "$root/CMakePresets.json" ] || [ ! "$made" -nt "$compiler" ] || has_old_compiler release; then
        configure release || return
    fi
    build release keyledger
}

# Sets `as_root`, what makes a command run as root; ends the script where that can't be. The argument says
# which packages it is about.
as_root=()
need_root() {
    if [ "$(id -u)" -eq 0 ]; then return 0; fi
    if command -v sudo >/dev/null; then
        as_root=(sudo)
        return 0
    fi
    say "$(basename "$0"): these packages are missing; installing them needs root or sudo:"
    say "    $*"
    exit 1
}

# apt-get without questions, after need_root. Says nothing where all goes well, else what apt-get said.
apt_get() {
    local said
    if said=$("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -q -y \
        -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 "$@" </dev/null 2>&1); then return 0; fi
    say "$said"
    say "$(basename "$0"): apt-get failed; see the output above"
    return 1
}

# Unpacks the packages of tools/packages/NAME.txt below build/NAME/root, with the libraries that are missing
# here. They are Debian's, and they are not installed: nothing outside build/ changes, and no service is
# started. Says nothing where they are there already.
unpack_packages() {
    local list=$root/tools/packages/$1.txt place=$root/build/$1 packages archives package
    if cmp -s "$list" "$place/packages.txt"; then return 0; fi

    mapfile -t packages < <(grep -v -e '^#' -e '^$' "$list")
    archives=$place/archives
    rm -rf "$place"
    mkdir -p "$archives/partial"

    # Also those that are installed, since their services may be configured in some other way.
    download() {
        apt_get install --download-only --reinstall --no-install-recommends \
            -o Dir::Cache::archives="$archives" -o APT::Sandbox::User=root "${packages[@]}"
    }
    say "Fetching ${packages[*]} into build/$1"
    need_root "${packages[*]}"
    # The lists of a machine that was set up a while ago name versions that are gone.
    if ! download 2>/dev/null; then
        apt_get update
        download
    fi
    for package in "$archives"/*.deb; do dpkg-deb --extract "$package" "$place/root"; done
    rm -rf "$archives"
    cp "$list" "$place/packages.txt"
}
