# docker build --tag holdfast:local .
ARG BUILDER=node:24-bookworm
ARG BASE=debian:bookworm-slim

FROM $BUILDER AS build
WORKDIR /source
COPY . .
# Only Git's references are copied (see .dockerignore). Git can read them once the other folders exist.
RUN mkdir -p .git/objects .git/refs \
 && npm run release -- --format tree --arch "$(node -p process.arch)" --commit "$(git rev-parse --verify HEAD || true)" \
 && mv dist/holdfast-* /tree

# To use a tree that is already built, add `--build-context tree=FOLDER`. The stage above is then skipped.
FROM scratch AS tree
COPY --from=build /tree /

# tools/release/local-image.ts copies the instructions from USER onwards, so keep each of them on one line.
FROM $BASE
# Without fonts, thumbnails of documents have no text.
# The group of /data is 0, because container engines use that group for any user id that the image does not know.
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1 fonts-liberation2 && rm -rf /var/lib/apt/lists \
 && useradd --system --uid 7300 --gid 0 --home-dir /data holdfast && install -d -o holdfast -g root -m 0770 /data \
 && ln -s ../lib/holdfast/bin/holdfast /usr/bin/holdfast
COPY --from=tree / /usr/lib/holdfast/
USER 7300
ENV HOLDFAST_DATA=/data
VOLUME /data
EXPOSE 8080 9000
ENTRYPOINT ["holdfast"]
CMD ["start"]
