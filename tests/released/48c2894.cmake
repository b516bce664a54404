# These targets of 48c2894 compile in one batch each; see quick_build.cmake. Names clash in the other large ones.
set_property(TARGET projections replication http_documents http tools_base
    PROPERTY UNITY_BUILD_BATCH_SIZE 0)
