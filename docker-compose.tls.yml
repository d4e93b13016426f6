# TLS for the members of docker-compose.yml, for clients and between members.
#
#   docker compose -f docker-compose.yml -f docker-compose.tls.yml up -d
#
# The first start creates the certificates. docs/operate/deploy.md, "Containers".

x-secure: &secure
  KEELSON_LISTEN_CLIENT_URLS: https://0.0.0.0:2379
  KEELSON_LISTEN_PEER_URLS: https://0.0.0.0:2380
  # Serves only health and metrics, without TLS, for the image's health check and Prometheus.
  KEELSON_LISTEN_METRICS_URLS: http://0.0.0.0:2381
  HEALTH_PORT: "2381"
  KEELSON_INITIAL_CLUSTER: m1=https://m1:2380,m2=https://m2:2380,m3=https://m3:2380
  KEELSON_TRUSTED_CA_FILE: /certificates/ca.crt
  KEELSON_CLIENT_CERT_AUTH: "true"
  KEELSON_PEER_TRUSTED_CA_FILE: /certificates/ca.crt
  KEELSON_PEER_CLIENT_CERT_AUTH: "true"
  # For commands in the container.
  ETCDCTL_ENDPOINTS: https://m1:2379,https://m2:2379,https://m3:2379
  ETCDCTL_CACERT: /certificates/ca.crt
  ETCDCTL_CERT: /certificates/root.crt
  ETCDCTL_KEY: /certificates/root.key

services:
  certificates:
    image: ${KEELSON_IMAGE:-keelson:local}
    build:
      context: .
      args:
        BUILD_IMAGE: ${KEELSON_BUILD_IMAGE:-maven:3-eclipse-temurin-25}
        RUN_IMAGE: ${KEELSON_RUN_IMAGE:-debian:bookworm-slim}
        DISTRIBUTION: ${KEELSON_DISTRIBUTION:-source}
    # The only directory that the image's user can write to.
    command: ["certificates", "/var/lib/keelson", "m1", "m2", "m3"]
    healthcheck:
      disable: true
    volumes:
      - certificates:/var/lib/keelson
    network_mode: none

  m1:
    depends_on: &made
      certificates:
        condition: service_completed_successfully
    environment:
      <<: *secure
      KEELSON_ADVERTISE_CLIENT_URLS: https://m1:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: https://m1:2380
      KEELSON_CERT_FILE: /certificates/m1.crt
      KEELSON_KEY_FILE: /certificates/m1.key
      KEELSON_PEER_CERT_FILE: /certificates/m1.crt
      KEELSON_PEER_KEY_FILE: /certificates/m1.key
    volumes:
      - certificates:/certificates:ro

  m2:
    depends_on: *made
    environment:
      <<: *secure
      KEELSON_ADVERTISE_CLIENT_URLS: https://m2:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: https://m2:2380
      KEELSON_CERT_FILE: /certificates/m2.crt
      KEELSON_KEY_FILE: /certificates/m2.key
      KEELSON_PEER_CERT_FILE: /certificates/m2.crt
      KEELSON_PEER_KEY_FILE: /certificates/m2.key
    volumes:
      - certificates:/certificates:ro

  m3:
    depends_on: *made
    environment:
      <<: *secure
      KEELSON_ADVERTISE_CLIENT_URLS: https://m3:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: https://m3:2380
      KEELSON_CERT_FILE: /certificates/m3.crt
      KEELSON_KEY_FILE: /certificates/m3.key
      KEELSON_PEER_CERT_FILE: /certificates/m3.crt
      KEELSON_PEER_KEY_FILE: /certificates/m3.key
    volumes:
      - certificates:/certificates:ro

  prometheus:
    command:
      - --config.file=/etc/prometheus/tls.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d

volumes:
  certificates:
