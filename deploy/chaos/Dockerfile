# The image of deploy/compose-chaos, which builds it. The context has the sources of chaos-tests.
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25
ARG MEMBER_IMAGE=keelson:local

FROM ${MEMBER_IMAGE} AS member

FROM ${BUILD_IMAGE} AS build
COPY --from=member /opt/keelson/lib /libraries
COPY chaos-tests/src/main/java /source
# javac compiles only the classes that the command needs.
RUN javac -nowarn -proc:none -cp '/libraries/*' -sourcepath /source -d /classes \
    /source/dev/keelson/chaos/compose/ComposeChaos.java

FROM member
USER root
RUN apt-get update -qq \
    && apt-get install -y -qq --no-install-recommends curl iproute2 iputils-ping nftables >/dev/null \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /classes /opt/keelson/chaos
HEALTHCHECK NONE
ENTRYPOINT ["/opt/keelson/jre/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", \
    "-Xmx128m", "-cp", "/opt/keelson/chaos:/opt/keelson/lib/*", "dev.keelson.chaos.compose.ComposeChaos"]
