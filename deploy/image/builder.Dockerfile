# Builds and tests the programs in a release's images; see tools/build/debian-images.sh.
FROM keelson-base:release-amd64
RUN apt-get update -qq --error-on=any \
    && DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Options::=--force-unsafe-io install -y -qq --no-install-recommends \
      openjdk-25-jdk-headless maven git jq unzip gcc libc6-dev zlib1g-dev age curl etcd-client etcd-server procps >/dev/null
# jlink creates the ARM64 runtime from this package's modules, without running them.
RUN dpkg --add-architecture arm64 && apt-get update -qq --error-on=any \
    && cd /tmp && apt-get download -qq openjdk-25-jdk-headless:arm64 && dpkg-deb -x ./*.deb /arm64
