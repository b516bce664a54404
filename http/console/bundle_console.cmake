# Runs the esbuild command BUNDLE, and has it shorten the names of texts and React's fields.
#
# esbuild renames a property everywhere, so a name is shortened only if the sources in WEB use it
# in no other way than `text.name`.
cmake_minimum_required(VERSION 4.4)

set(camel_case "[a-z][a-z0-9]*[A-Z][A-Za-z0-9]*")
set(texts_file ${WEB}/text/texts.ts)
file(READ ${texts_file} texts)
string(FIND "${texts}" "\nexport const text = {" start)
string(SUBSTRING "${texts}" 0 ${start} other_uses)
string(SUBSTRING "${texts}" ${start} -1 texts)
string(REGEX MATCHALL "\n  ${camel_case}:" definitions "${texts}")
string(REGEX MATCHALL "${camel_case}" names "${definitions}")
string(REGEX REPLACE "\n  ${camel_case}:" " " texts "${texts}")
string(REGEX MATCHALL "${camel_case}" used "${other_uses} ${texts}")

# A text may be named like a property of the DOM that only React uses.
file(GLOB libraries ${NODE_PATH}/react-dom/cjs/react-dom.production.min.js)
file(GLOB_RECURSE sources ${WEB}/*.ts ${WEB}/*.tsx)
list(REMOVE_ITEM sources ${texts_file})
foreach(source ${sources} ${libraries})
    file(READ ${source} code)
    string(REGEX REPLACE "[^A-Za-z]text\\.${camel_case}" " " code "${code}")
    string(REGEX MATCHALL "${camel_case}" words "${code}")
    list(APPEND used ${words})
endforeach()

list(REMOVE_ITEM names ${used})

# Texts that are defined together are used together, so names in that order compress better than
# esbuild's, which go by frequency. They reach esbuild in the file SHORT_NAMES. No text's own name
# begins with a capital, so none collides. If they run out, esbuild names the rest.
if(SHORT_NAMES)
    string(REGEX MATCHALL "." capitals "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
    string(TOLOWER "${capitals}" small_letters)
    foreach(first ${capitals})
        foreach(second ${small_letters} ${capitals})
            list(APPEND short_names ${first}${second})
        endforeach()
    endforeach()
    foreach(name short IN ZIP_LISTS names short_names)
        if(DEFINED name AND DEFINED short)
            list(APPEND members "\"${name}\":\"${short}\"")
        endif()
    endforeach()
    list(JOIN members "," members)
    file(WRITE ${SHORT_NAMES} "{${members}}")
    list(APPEND BUNDLE --mangle-cache=${SHORT_NAMES})
endif()

# Private fields of react-dom, which no API or browser has. Don't list an export of a module:
# esbuild would rename its uses through `import * as`, but not the export.
list(APPEND names "memoized(State|Props)" stateNode updateQueue "pending(Props|Context)"
    "[a-z]+Lanes?" containerInfo subtreeFlags cachePool pooledCache "base(State|Queue)"
    "(first|last)BaseUpdate" blockedOn lastEffect "callback(Node|Priority)" finishedWork
    "lanes?" elementType deletions "(d|isD)ehydrated" interleaved
    "_(wrapperState|status|currentValue2?|context|payload|init|result|owner|internalRoot)"
    "_(valueTracker|reactInternals|reactRootContainer|reactName)" "__reactInternal[A-Za-z]+"
    "React(Debug)?Current[A-Za-z]+" "(UNSAFE_)?componentWill[A-Za-z]+"
    getSnapshotBeforeUpdate identifierPrefix onRecoverableError sortIndex firstContext timeoutHandle
    entanglements "(event|expiration)Times" mutableSourceEagerHydrationData "(e|hasE)agerState"
    pingCache "lastRendered(Reducer|State)" renderingStartTime tailMode eventSystemFlags
    acceptsBooleans attributeNamespace mustUseProperty removeEmptyString sanitizeURL domEventName
    enqueueReplaceState focusedElem selectionRange initialChecked isBackwards targetContainers
    "pending(Children|SuspenseBoundaries)" treeContext wasMultiple "(mutableRead|pooledCache)Lanes"
    "_(defaultValue|globalName|getVersion|reactRetry|stringRef|targetInst)" hydratedSources
    _workInProgressVersionPrimary "getCache(ForType|Signal)" useCacheRefresh transitionCallbacks
    child sibling alternate eventTime readContext useMutableSource "enqueue(ForceUpdate|SetState)"
    _source _threadCount priorityLevel stopTracking refCount memoizedValue)
list(JOIN names "|" pattern)
execute_process(COMMAND ${BUNDLE} "--mangle-props=^(${pattern})$" COMMAND_ERROR_IS_FATAL ANY)
