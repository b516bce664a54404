# Patterns for the property names that esbuild may shorten within React, which Debian ships
# unminified. Only add a name that is not part of the DOM, the language or React's public API, is
# not set on a DOM node, and is never accessed through a string.
set(react_internals
    acceptsBooleans alternate attributeName attributeNamespace baseLanes baseQueue baseState
    blockedOn bundleType cachePool callbackNode callbackPriority child childLanes containerInfo
    controlled currentDispatcherRef dehydrated deletions dependencies destroy dispatch domEventName
    eagerState effects elementType enqueueForceUpdate enqueueReplaceState enqueueSetState
    entangledLanes entanglements eventSystemFlags eventTime eventTimes expirationTime
    expirationTimes expiredLanes findFiberByHostInstance findHostInstance.+ finishedLanes
    finishedWork firstBaseUpdate firstContext flags focusedElem getCacheForType getCacheSignal
    getCurrentFiber getSnapshot hasEagerState hydratedSources initialChecked initialValue
    interleaved isBackwards isDehydrated isHidden lane lanes lastBaseUpdate lastEffect
    lastRenderedReducer lastRenderedState listeners memoizedProps memoizedState memoizedValue
    mustUseProperty mutableReadLanes mutableSourceEagerHydrationData onCommitFiber.+
    onPostCommitFiberRoot override.+ payload pendingChildren pendingContext pendingLanes
    pendingProps pendingSuspenseBoundaries pingCache pingedLanes pooledCache pooledCacheLanes
    priorityLevel queue ReactCurrent.+ ReactDebug.+ readContext reconcilerVersion refCount
    removeEmptyString renderer.+ rendering renderingStartTime retryLane sanitizeURL scheduleRefresh
    scheduleRoot scheduleUpdate selectionRange setErrorHandler setRefreshHandler setSuspenseHandler
    shared sibling sortIndex stateNode stopTracking subtreeFlags supportsFiber suspendedLanes
    tailMode targetContainers timeoutHandle transitionCallbacks transitions treeContext unstable_.+
    updateQueue usingClientEntryPoint wasMultiple __reactInternal.+ __SECRET_INTERNALS.+ _context
    _currentValue2? _defaultValue _globalName _init _internalRoot _owner _payload _reactInternals
    _reactName _result _status _targetInst _threadCount _workInProgress.+)
