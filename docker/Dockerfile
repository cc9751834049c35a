# The broker image. Build it in an unpacked archive, or in a clone after scripts/package.sh (see docs/operate/containers.md):
#
#   docker build -f docker/Dockerfile -t gq .
#
# BASE is a Debian or Ubuntu image with Java 17 or newer. RocksDB needs glibc.
ARG BASE=eclipse-temurin:25-jre

FROM ${BASE} AS package
COPY . /context
RUN for tree in /context /context/dist/target/gq-*/gq-*; do \
    if [ -e "$tree/lib/version" ]; then \
      mkdir /package && cd "$tree" && exec cp -R LICENSE NOTICE bin conf docker lib licenses scripts /package; \
    fi; \
  done; \
  echo "No package found. In a clone, run scripts/package.sh first." >&2; exit 1

FROM ${BASE}

RUN groupadd --system --gid 10001 gq \
  && useradd --system --uid 10001 --gid gq --home-dir /var/lib/gq --no-create-home --shell /usr/sbin/nologin gq \
  && install -d -o gq -g gq -m 0750 /var/lib/gq

COPY --from=package /package /opt/gq

# A training run and a first start write caches for this JVM, which speed up later starts. The image also works without them.
ARG TRAINING_SECONDS=12
RUN rm -f /opt/gq/lib/*.jsa /opt/gq/lib/*.aot \
  && { [ "$TRAINING_SECONDS" = 0 ] || /opt/gq/scripts/train-broker.sh --if-needed --seconds "$TRAINING_SECONDS" \
    || echo "The training run failed, so brokers will warm up more slowly." >&2; } \
  && /opt/gq/scripts/start-cluster.sh --nodes 1 --dir /tmp/first \
  && /opt/gq/scripts/stop-cluster.sh --dir /tmp/first \
  && rm -rf /tmp/first /tmp/hsperfdata_* /tmp/librocksdbjni*

ENV PATH=/opt/gq/bin:$PATH
USER 10001:10001
WORKDIR /var/lib/gq
VOLUME /var/lib/gq
EXPOSE 9092 8001 8101 8201 8081

# Healthy means that the broker serves requests and knows the controller leader. A new cluster waits for all of GQ_CONTROLLERS.
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s --retries=3 \
  CMD ["/opt/gq/docker/healthcheck.sh"]
ENTRYPOINT ["/opt/gq/docker/entrypoint.sh"]
