# A machine for kubeadm, as a container; for tools/system-tests/scripts/kubeadm-test.sh, which mounts Kubernetes' programs.
FROM keelson-base:local
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
    containerd containernetworking-plugins iproute2 >/dev/null
COPY containerd.toml /etc/containerd/config.toml
COPY pods.conflist /etc/cni/net.d/
COPY run-node /usr/local/bin/
# Containers within a container need another file system than the overlay.
VOLUME /var/lib
ENTRYPOINT ["run-node"]
