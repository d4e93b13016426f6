# Three members on one machine, with Prometheus and Grafana: for evaluation and failure testing.
# For docker-compose 1.29 and `docker compose` 2. docs/operate/deploy.md, "Containers".
#
#   docker compose up -d               all services
#   docker compose up -d m1 m2 m3      only the members
#   docker-compose.tls.yml             adds TLS to this file
#   deploy/compose-chaos               injects faults into the running cluster
#   deploy/compose.sh                  builds and starts the members on Debian, without a registry
#
# Clients: 127.0.0.1:2379, 127.0.0.1:22379, 127.0.0.1:32379. Prometheus: 9090. Grafana: 3000.

x-member: &member
  image: ${KEELSON_IMAGE:-keelson:local}
  build:
    context: .
    args:
      BUILD_IMAGE: ${KEELSON_BUILD_IMAGE:-maven:3-eclipse-temurin-25}
      RUN_IMAGE: ${KEELSON_RUN_IMAGE:-debian:bookworm-slim}
      DISTRIBUTION: ${KEELSON_DISTRIBUTION:-source}
  # deploy/compose-chaos finds the members by this label.
  labels:
    dev.keelson.member: "true"
  restart: unless-stopped
  # A leader transfers its leadership before it stops.
  stop_grace_period: 30s
  read_only: true
  tmpfs:
    - /tmp:size=16m
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
  mem_limit: ${KEELSON_MEMORY:-1g}
  logging:
    driver: json-file
    options:
      max-size: 32m
      max-file: "2"

x-environment: &environment
  KEELSON_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  KEELSON_LISTEN_PEER_URLS: http://0.0.0.0:2380
  KEELSON_INITIAL_CLUSTER: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
  KEELSON_INITIAL_CLUSTER_TOKEN: keelson-compose
  # A browser on this machine reaches the published ports. To allow a page, append its origin.
  KEELSON_CORS: loopback
  # The ports are published only on loopback, which the members cannot know.
  KEELSON_ENABLE_UI: "true"
  # Smaller caches leave more of the container's memory for the heap.
  KEELSON_BLOCK_CACHE_BYTES: 64MiB
  KEELSON_MEMTABLE_BYTES: 32MiB

services:
  m1:
    <<: *member
    environment:
      <<: *environment
      KEELSON_NAME: m1
      KEELSON_ADVERTISE_CLIENT_URLS: http://m1:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: http://m1:2380
    volumes:
      - m1:/var/lib/keelson
    # Loopback only, because authentication is disabled at first.
    ports:
      - 127.0.0.1:${KEELSON_PORT_M1-2379}:2379
    networks:
      members:
        ipv4_address: ${KEELSON_NET:-198.18.17}.11

  m2:
    <<: *member
    environment:
      <<: *environment
      KEELSON_NAME: m2
      KEELSON_ADVERTISE_CLIENT_URLS: http://m2:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: http://m2:2380
    volumes:
      - m2:/var/lib/keelson
    ports:
      - 127.0.0.1:${KEELSON_PORT_M2-22379}:2379
    networks:
      members:
        ipv4_address: ${KEELSON_NET:-198.18.17}.12

  m3:
    <<: *member
    environment:
      <<: *environment
      KEELSON_NAME: m3
      KEELSON_ADVERTISE_CLIENT_URLS: http://m3:2379
      KEELSON_INITIAL_ADVERTISE_PEER_URLS: http://m3:2380
    volumes:
      - m3:/var/lib/keelson
    ports:
      - 127.0.0.1:${KEELSON_PORT_M3-32379}:2379
    networks:
      members:
        ipv4_address: ${KEELSON_NET:-198.18.17}.13

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    restart: unless-stopped
    ports:
      - 127.0.0.1:${PROMETHEUS_PORT-9090}:9090
    networks:
      members:

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.1}
    environment:
      # Anonymous users can view dashboards. Changes need the password.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_ADMIN_PASSWORD:-admin}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/keelson/dashboards/keelson.json
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/etc/keelson/dashboards:ro
      - grafana:/var/lib/grafana
    depends_on:
      - prometheus
    restart: unless-stopped
    ports:
      - 127.0.0.1:${GRAFANA_PORT-3000}:3000
    networks:
      members:

volumes:
  m1:
  m2:
  m3:
  prometheus:
  grafana:

networks:
  members:
    driver: bridge
    ipam:
      config:
        # RFC 2544 reserves this range for testing, so it is unlikely to be in use.
        - subnet: ${KEELSON_NET:-198.18.17}.0/24
