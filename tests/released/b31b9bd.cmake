# b31b9bd compiles each target in one batch by itself, so nothing is left to set; see quick_build.cmake.
