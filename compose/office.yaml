# Runs Holdfast with Collabora Online, to try it on one computer. See docs/administration/set-up-an-office-server.md.
# This file has not been tested with the real Collabora image.
name: holdfast-office

services:
  holdfast:
    image: ${HOLDFAST_IMAGE:-holdfast:local}
    build: ..
    environment:
      HOLDFAST_HOST: 0.0.0.0
      HOLDFAST_SMALL: "true"
      HOLDFAST_PUBLIC_URL: http://127.0.0.1:8080
      HOLDFAST_OFFICE_URL: http://127.0.0.1:9980
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:9980:9980"]
    volumes: ["data:/data"]

  collabora:
    image: collabora/code
    # With a shared network, both containers and your browser can use the same two URLs.
    network_mode: service:holdfast
    environment:
      aliasgroup1: http://127.0.0.1:8080
      extra_params: --o:ssl.enable=false
    cap_add: [MKNOD]
    # Collabora Online saves the open documents when it stops.
    stop_grace_period: 60s

volumes:
  data:
