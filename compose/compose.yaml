# A demonstration cluster of three machines, each with a master, a node and a gateway. See README.md.
# The web app uses ports 8080 to 8082, and S3 uses ports 9000 to 9002.
name: holdfast

x-seeds: &seeds
  HOLDFAST_SEEDS: machine-1,machine-2,machine-3
  HOLDFAST_JOIN_SECRET_FILE: /secret/seeds.secret
  HOLDFAST_HOST: 0.0.0.0

x-holdfast: &holdfast
  image: ${HOLDFAST_IMAGE:-holdfast:local}
  # The "secret" service builds the image.
  pull_policy: never
  depends_on:
    secret: { condition: service_completed_successfully }

x-machine: &machine
  <<: *holdfast
  # Docker restarts a container after a crash, but not after "docker compose kill".
  restart: unless-stopped
  stop_grace_period: 30s

services:
  machine-1:
    <<: *machine
    hostname: machine-1
    environment:
      <<: *seeds
      HOLDFAST_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_PORT:-8080}
      HOLDFAST_S3_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_S3_PORT:-9000}
    volumes: ["machine-1:/data", "secret:/secret:ro"]
    ports: ["127.0.0.1:${HOLDFAST_PORT:-8080}:8080", "127.0.0.1:${HOLDFAST_S3_PORT:-9000}:9000"]
  machine-2:
    <<: *machine
    hostname: machine-2
    environment:
      <<: *seeds
      HOLDFAST_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_SECOND_PORT:-8081}
      HOLDFAST_S3_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_SECOND_S3_PORT:-9001}
    volumes: ["machine-2:/data", "secret:/secret:ro"]
    ports: ["127.0.0.1:${HOLDFAST_SECOND_PORT:-8081}:8080", "127.0.0.1:${HOLDFAST_SECOND_S3_PORT:-9001}:9000"]
  machine-3:
    <<: *machine
    hostname: machine-3
    environment:
      <<: *seeds
      HOLDFAST_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_THIRD_PORT:-8082}
      HOLDFAST_S3_PUBLIC_URL: http://127.0.0.1:${HOLDFAST_THIRD_S3_PORT:-9002}
    volumes: ["machine-3:/data", "secret:/secret:ro"]
    ports: ["127.0.0.1:${HOLDFAST_THIRD_PORT:-8082}:8080", "127.0.0.1:${HOLDFAST_THIRD_S3_PORT:-9002}:9000"]

  # Creates the secret that the machines share at the first start, and exits.
  secret:
    image: ${HOLDFAST_IMAGE:-holdfast:local}
    build: ..
    entrypoint: [/usr/lib/holdfast/lib/node, --eval]
    command:
      - |
        const file = "/data/seeds.secret";
        if (!fs.existsSync(file)) fs.writeFileSync(file, crypto.randomBytes(32).toString("hex"), { mode: 0o600 });
    volumes: ["secret:/data"]
    network_mode: none

  # Creates the cluster at the first start, and exits.
  init:
    <<: *holdfast
    command: [init, --if-needed]
    environment: *seeds
    volumes: ["secret:/secret:ro"]

volumes:
  secret:
  machine-1:
  machine-2:
  machine-3:
