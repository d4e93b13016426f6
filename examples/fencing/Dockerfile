# The workers and the ledger of the fencing example. Your service has an image of its own.
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25

FROM ${BUILD_IMAGE}
COPY --from=keelson:local /opt/keelson/lib /libraries
COPY src/main/java/dev/keelson/examples/fencing /source
RUN javac -proc:none -cp '/libraries/*' -d /classes /source/*.java
USER 10001:10001
ENTRYPOINT ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m", "--enable-native-access=ALL-UNNAMED", \
    "--sun-misc-unsafe-memory-access=allow", "-cp", "/classes:/libraries/*"]
