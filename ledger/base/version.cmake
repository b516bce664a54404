# Writes which program this is into a header, whenever it is built: a commit changes no other file. Set VERSION,
# SOURCE, HEADER and, to read the commit, STAMP.
set(version ${VERSION})
set(commit "")

function(ask_git result)
    execute_process(COMMAND git --no-optional-locks -C ${SOURCE} ${ARGN} OUTPUT_VARIABLE said OUTPUT_STRIP_TRAILING_WHITESPACE
        ERROR_QUIET RESULT_VARIABLE failed)
    if(failed)
        set(said "")
    endif()
    set(${result} "${said}" PARENT_SCOPE)
endfunction()

# The changelog says where the release is, because many clones have no tags. No commit can name itself, so
# sources whose changelog names the release's commit are later than the release. So are those with new entries.
file(READ ${SOURCE}/CHANGELOG.md changelog)
string(REPLACE "." "\\." version_pattern ${VERSION})
set(release v${VERSION})
if(changelog MATCHES "(^|\n)## +${version_pattern} [^\n]*commit ([0-9a-f]+)")
    set(release ${CMAKE_MATCH_2})
    set(version ${VERSION}+dev)
elseif(changelog MATCHES "(^|\n)## +Unreleased[^\n]*\n([ \r\n]|###[^\n]*\n)*[^# \r\n]")
    set(version ${VERSION}+dev)
endif()

# The sources may lie in a folder of another repository, whose commits say nothing of them.
if(STAMP AND EXISTS ${SOURCE}/.git)
    ask_git(commit rev-parse HEAD)
    string(SUBSTRING "${commit}" 0 7 commit)  # of equal length in every clone
    ask_git(since rev-list --count ${release}..HEAD)
    if(since GREATER 0)
        set(version ${VERSION}+${since}.g${commit})
    endif()
    ask_git(changes status --porcelain --untracked-files=no)
    if(changes)
        string(APPEND commit -dirty)
    endif()
endif()

set(text "#define KEYLEDGER_VERSION \"${version}\"\n#define KEYLEDGER_COMMIT \"${commit}\"\n")
if(EXISTS ${HEADER})
    file(READ ${HEADER} before)
endif()
if(NOT text STREQUAL "${before}")
    file(WRITE ${HEADER} "${text}")
endif()
