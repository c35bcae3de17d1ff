# To try Holdfast out: three masters, four nodes and the page, at http://127.0.0.1:8080.
services:
  holdfast:
    image: holdfast:local
    build: ..
    environment:
      HOLDFAST_NAME: try-out
      HOLDFAST_HOST: 0.0.0.0
      HOLDFAST_PUBLIC_URL: http://127.0.0.1:8080
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["try-out:/data"]
    restart: unless-stopped
    stop_grace_period: 90s

volumes:
  try-out:
