# One machine of a cluster (README.md). Every flag of npm start is a variable: docs/reference/settings.md.
services:
  machine:
    image: holdfast:local
    build: ..
    # Other machines reach its processes at the host's own address.
    network_mode: host
    # Those without a value are taken from your shell, if they are set there.
    environment:
      HOLDFAST_JOIN:
      HOLDFAST_ADVERTISE_HOST:
      HOLDFAST_HOST:
      HOLDFAST_S3_PORT:
      HOLDFAST_NAME:
      HOLDFAST_ZONE:
      HOLDFAST_MASTERS: "1"
      HOLDFAST_CHUNKSERVERS: "1"
      HOLDFAST_BASE_PORT: "7300"
      HOLDFAST_PRESET: production
    volumes: ["machine:/data"]
    restart: unless-stopped
    stop_grace_period: 90s

volumes:
  machine:
