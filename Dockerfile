# docker build --tag holdfast:local .
ARG BUILDER=node:24-bookworm
ARG BASE=debian:bookworm-slim

FROM $BUILDER AS build
WORKDIR /source
COPY . .
RUN npm run build \
 && node_modules/nodejs/bin/node tools/runtime-files.ts > /tmp/files \
 && mkdir /app && tar --exclude='*.test.ts' -cf - -T /tmp/files | tar -C /app -xf - \
 && cp node_modules/nodejs/bin/node /node

FROM $BASE
# Without fonts, thumbnails of documents have no text.
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1 fonts-liberation2 && rm -rf /var/lib/apt/lists \
 && useradd --system --uid 7300 --create-home holdfast && install -d -o holdfast /data
COPY --from=build /node /bin/node
COPY --from=build /app /app
USER holdfast
WORKDIR /app
ENV HOLDFAST_DATA=/data NODE_OPTIONS=--import=/app/tools/bundles.mjs
VOLUME /data
EXPOSE 8080 9000
ENTRYPOINT ["/bin/node"]
CMD ["packages/supervisor/src/main.ts"]
