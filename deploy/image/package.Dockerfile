# An unpacked package in a container, for `./dev package --native` and `./dev release`.
# The base image needs libstdc++, zlib, and a glibc that is at least as new as the build machine's.
ARG RUN_IMAGE=debian:stable-slim

FROM ${RUN_IMAGE}
# A high user ID, which is unlikely to belong to a user of the host.
RUN groupadd --gid 10001 keelson \
    && useradd --uid 10001 --gid keelson --no-create-home --home-dir /var/lib/keelson keelson \
    && install -d -o keelson -g keelson -m 700 /var/lib/keelson
COPY keelson /opt/keelson
COPY health /opt/keelson/bin/
# The file "image" switches on the defaults for containers. Charts, operators and manifests start
# etcd's programs in /usr/local/bin. The links are relative, for an image that is mounted as a volume.
RUN touch /opt/keelson/image \
    && for name in etcd etcdctl etcdutl; do ln -sr /opt/keelson/bin/keelson "/usr/local/bin/$name"; done
ENV PATH=/opt/keelson/bin:$PATH \
    LANG=C.UTF-8
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
WORKDIR /var/lib/keelson
VOLUME /var/lib/keelson
EXPOSE 2379 2380
# On SIGTERM, a leader transfers its leadership before it exits.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s --retries=3 CMD ["health"]
ENTRYPOINT ["keelson"]
CMD ["server"]
