# SPDX-License-Identifier: MIT
# docker build -t vipgossip -t localhost:0/vipgossip:VERSION -f scripts/container/Dockerfile .
# With the libraries of Debian 13: --build-arg BASE=debian:trixie-slim
ARG BASE=debian:bookworm-slim
ARG BUILD_BASE=${BASE}

FROM ${BUILD_BASE} AS build
COPY scripts/install-deps scripts/install-tools /
RUN /install-deps image
ENV PATH=/opt/vipgossip-tools/bin:$PATH
COPY . /src
RUN cmake -S /src -B /build -G Ninja -DCMAKE_BUILD_TYPE=RelWithDebInfo \
        -DCMAKE_INSTALL_PREFIX=/usr -DVG_TESTS=OFF -DVG_SIM=ON && \
    cmake --build /build && \
    DESTDIR=/out cmake --install /build --strip && \
    cd /src/scripts && python3 -m bundle.image /out /image

# scripts/release reads this stage, and builds the same image without Docker.
FROM scratch
LABEL org.opencontainers.image.title="vipgossip" \
      org.opencontainers.image.description="One IP address that a live node of a cluster holds" \
      org.opencontainers.image.licenses="MIT"
COPY --from=build /image/ /
# Only the daemon that does not answer is unhealthy. A warning or a critical state is about the
# cluster: a swarm ends unhealthy tasks, and must not end every one because some node is dead.
HEALTHCHECK --interval=10s --timeout=10s --start-period=10s \
    CMD ["sh", "-c", "vipgossip status --no-count; test $? -ne 3"]
ENTRYPOINT ["/usr/libexec/vipgossip/entrypoint"]
CMD ["vipgossipd"]
