# Runs Holdfast as the S3 server of an app, in place of MinIO. See docs/how-to/replace-minio-in-compose.md.
services:
  s3:
    image: ${HOLDFAST_IMAGE:-holdfast:local}
    build: ..
    environment:
      HOLDFAST_HOST: 0.0.0.0
      HOLDFAST_SMALL: "true"
      MINIO_ROOT_USER: ${S3_ACCESS_KEY:-minioadmin}
      MINIO_ROOT_PASSWORD: ${S3_SECRET_KEY:-minioadmin}
      MINIO_DEFAULT_BUCKETS: uploads
    ports: ["127.0.0.1:${HOLDFAST_S3_PORT:-9000}:9000", "127.0.0.1:${HOLDFAST_PORT:-8080}:8080"]
    volumes: ["s3:/data"]
    healthcheck:
      test: [CMD, holdfast, ready]
      interval: 10s
      start_period: 60s
    restart: unless-stopped

volumes:
  s3:
