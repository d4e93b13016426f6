# One member in a container; docs/operate/deploy.md, "Containers".
# Without access to a registry, pass local base images, as deploy/compose.sh does.
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25
ARG RUN_IMAGE=debian:bookworm-slim

FROM ${BUILD_IMAGE} AS build
# "source" builds with Maven in this stage. "built" uses cli/target/dist from the build context.
ARG DISTRIBUTION=source
WORKDIR /source
COPY . .
RUN case $DISTRIBUTION in \
    source) mvn -B -q -ntp package -pl cli -am -Dquick -Dproduct -Daot.skip=true ;; \
    built) test -e cli/target/dist/complete -a -e cli/target/dist/bin/keelson \
      || { echo 'the distribution is not built: run ./dev build' >&2; exit 1; } ;; \
    *) echo "DISTRIBUTION=$DISTRIBUTION: must be source or built" >&2; exit 1 ;; \
    esac
# Only the modules that a member needs, and the JVM diagnostic tools.
RUN jlink --no-header-files --no-man-pages --output /opt/keelson/jre --add-modules \
    java.base,java.logging,java.management,java.naming,java.sql,java.xml,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs
# Assembled at its final path, because an AOT cache is valid for one JVM and one class path.
# The file "image" switches on the launcher's defaults for containers.
RUN touch /opt/keelson/image \
    && cp -r cli/target/dist/bin cli/target/dist/lib cli/target/dist/natives cli/target/dist/*.jvm /opt/keelson/ \
    && install -m 755 deploy/image/health /opt/keelson/bin/ \
    && /opt/keelson/jre/bin/java -cp '/opt/keelson/lib/*' \
      dev.keelson.cli.distribution.FinishDistribution /opt/keelson false

FROM ${RUN_IMAGE}
# A high user ID, which is unlikely to belong to a user of the host.
RUN groupadd --gid 10001 keelson \
    && useradd --uid 10001 --gid keelson --no-create-home --home-dir /var/lib/keelson keelson \
    && install -d -o keelson -g keelson -m 700 /var/lib/keelson
COPY --from=build /opt/keelson /opt/keelson
# Where charts, operators and manifests start etcd's programs.
RUN for name in etcd etcdctl etcdutl; do ln -sr /opt/keelson/bin/keelson "/usr/local/bin/$name"; done
ENV PATH=/opt/keelson/bin:$PATH \
    LANG=C.UTF-8
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
# JVM crash logs are written to the working directory, so keep it on the volume.
WORKDIR /var/lib/keelson
VOLUME /var/lib/keelson
EXPOSE 2379 2380
# On SIGTERM, a leader transfers its leadership before it exits.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s --retries=3 CMD ["health"]
ENTRYPOINT ["keelson"]
CMD ["server"]
