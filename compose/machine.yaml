# Runs one Holdfast machine. See README.md, and docs/reference/settings.md for the environment variables.
services:
  machine:
    image: holdfast:local
    build: ..
    # Other machines connect to this container at the host's IP address.
    network_mode: host
    # Variables without a value are taken from your shell, if they are set there.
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
