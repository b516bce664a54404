# 6b93a22 compiles each target in one batch by itself, so nothing is left to set; see quick_build.cmake.
