# An image with kvd and kvctl, built from the sources: the host needs only Docker. The last stage is
# the same as deploy/Dockerfile, which needs no builder image.
ARG BASE=debian:bookworm-slim
ARG BUILDER=maven:3.10-eclipse-temurin-25

FROM ${BUILDER} AS builder
# The commit that the programs show. The repository's history is not in the context.
ARG QUORATE_COMMIT=
WORKDIR /src
COPY . .
RUN sh deploy/image/build.sh

FROM ${BASE}

ARG VERSION=0.5.0
LABEL org.opencontainers.image.title="Quorate" \
    org.opencontainers.image.version="${VERSION}" \
    org.opencontainers.image.licenses="Apache-2.0"

# `kvctl backup --encrypt-to` runs age. A base image that has it needs no network here.
RUN command -v age || { apt-get update -q \
    && apt-get install -q -y --no-install-recommends age && rm -rf /var/lib/apt/lists/*; }

# The ids are fixed, so that a volume belongs to the same user under every image.
RUN groupadd --system --gid 7101 quorate \
    && useradd --system --uid 7101 --gid quorate --home-dir /var/lib/quorate --shell /usr/sbin/nologin quorate \
    && install --directory --owner quorate --group quorate --mode 0700 /var/lib/quorate

COPY --from=builder /src/deploy/target/quorate /opt/quorate
COPY deploy/image/kvd-ready /opt/quorate/bin/kvd-ready
RUN ln -s /opt/quorate/bin/kvd /opt/quorate/bin/kvctl /opt/quorate/bin/kvd-ready /usr/local/bin/

# Other containers reach this one by its name, so the node listens on all interfaces. When you start a
# container, set KVD_ID, and either KVD_INITIAL_CLUSTER or both KVD_JOIN and KVD_ADVERTISE_PEER. The
# last is the node's address in `kvctl member add`; without it the node announces 127.0.0.1.
# Also set KVD_HISTORY_KEEP=24h, or old values fill the volume in the end.
ENV KVD_DATA_DIR=/var/lib/quorate \
    KVD_CLIENT_LISTEN=0.0.0.0:7101 \
    KVD_PEER_LISTEN=0.0.0.0:7201 \
    KVD_HTTP_LISTEN=0.0.0.0:7301

# Kubernetes can check runAsNonRoot only for a number.
USER 7101
WORKDIR /var/lib/quorate
VOLUME /var/lib/quorate
EXPOSE 7101 7201 7201/udp 7301

# Healthy means that the node can serve a linearizable read.
HEALTHCHECK --interval=2s --timeout=3s --start-period=30s --retries=3 CMD ["kvd-ready"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["kvd"]
