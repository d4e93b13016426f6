# Adds a service to the cluster of docker-compose.yml: two workers that elect a leader, and the
# ledger to which the leader writes. See docs/tutorials/split-brain.md.

x-example: &example
  build:
    # Relative to the first Compose file.
    context: examples
    dockerfile: fencing/Dockerfile
    args:
      BUILD_IMAGE: ${KEELSON_BUILD_IMAGE:-maven:3-eclipse-temurin-25}
  networks:
    - members

x-environment: &environment
  KEELSON_ENDPOINTS: http://m1:2379,http://m2:2379,http://m3:2379
  LEDGER_URL: http://ledger:8080
  FENCING: ${FENCING:-off}

services:
  ledger:
    <<: *example
    command: dev.keelson.examples.fencing.Ledger

  worker-a:
    <<: *example
    command: dev.keelson.examples.fencing.Worker
    depends_on:
      - ledger
    environment:
      <<: *environment
      NAME: worker-a

  worker-b:
    <<: *example
    command: dev.keelson.examples.fencing.Worker
    depends_on:
      - ledger
    environment:
      <<: *environment
      NAME: worker-b
