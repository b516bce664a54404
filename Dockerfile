# Builds keyledger on any machine with Docker, Podman or buildah. See docs/start/install.md.
#
#     docker build -t keyledger .                        the image
#     docker build --target packages --output dist .     the deb and the tar
#     docker build --target libraries --output dist .    the client libraries
ARG BASE=debian:12

FROM ${BASE} AS build
WORKDIR /src
# Debian's packages, GCC and CMake come first, so that a change to the sources doesn't install them again.
COPY tools/common.sh tools/conda-tools tools/install-packages tools/
COPY tools/packages/build.txt tools/packages/package.txt tools/packages/rattler*.txt \
    tools/packages/gcc-*-conda.* tools/packages/cmake-conda.* tools/packages/
RUN tools/install-packages build package && bash -c 'source tools/common.sh && use_toolchain' \
    && apt-get clean && rm -rf ~/.cache
COPY . .
# A mirror for the Go toolchain and the Raft library. Empty means Go's default.
ARG GOPROXY=""
# The path of a program in the context, to package it instead of compiling one.
ARG PROGRAM=""
RUN CCACHE_DISABLE=1 tools/package rootfs ${PROGRAM:+--binary "$PROGRAM"} \
    && chown 10001:10001 build/package/rootfs/var/lib/keyledger

FROM build AS packaging
ARG PROGRAM=""
ARG SOURCE_DATE_EPOCH=""
RUN tools/package deb --binary "${PROGRAM:-build/release/keyledger}" \
    && tools/package tar --binary "${PROGRAM:-build/release/keyledger}"

FROM scratch AS packages
COPY --from=packaging /src/build/package/*.deb /src/build/package/*.tar.gz /

FROM ${BASE} AS library-packaging
WORKDIR /src
COPY . .
ARG SOURCE_DATE_EPOCH=""
RUN tools/package libraries

FROM scratch AS libraries
COPY --from=library-packaging /src/build/package/ /

# tools/packaging/image.py has the same settings, and tests/packages/test_dockerfile.py compares them.
FROM scratch
COPY --from=build /src/build/package/rootfs/ /
LABEL org.opencontainers.image.title=keyledger org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/usr/bin KEYLEDGER_DATA=/var/lib/keyledger/data KEYLEDGER_LISTEN=0.0.0.0:8470
ENV KEYLEDGER_SHARED_LOOPBACK=true
WORKDIR /
USER 10001:10001
VOLUME /var/lib/keyledger
EXPOSE 8470/tcp 8480/tcp
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --retries=3 --start-period=600s \
    CMD ["/usr/bin/keyledger", "health"]
ENTRYPOINT ["/usr/bin/keyledger"]
CMD ["serve"]
