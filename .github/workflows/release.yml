# Builds the release files. For a tag such as v1.2.3, it also pushes the container image and creates a draft release,
# which a maintainer has to publish. See docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  build:
    name: Build the ${{ matrix.copy }} copy
    strategy:
      matrix:
        copy: [first, second]
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          path: ${{ matrix.copy }}
          persist-credentials: false
      - name: Check that the tag names this version
        if: github.ref_type == 'tag'
        working-directory: ${{ matrix.copy }}
        run: |
          version=$(jq -r .version package.json)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has version $version."
            exit 1
          fi
      - run: npm run release
        working-directory: ${{ matrix.copy }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: ${{ matrix.copy }}
          path: ${{ matrix.copy }}/dist
          compression-level: 0
          if-no-files-found: error

  try:
    name: Try the release on ${{ matrix.runner }}
    needs: build
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          path: ${{ runner.temp }}/copies
      - name: Check that both builds gave the same bytes
        run: diff --recursive --brief "$RUNNER_TEMP/copies/first" "$RUNNER_TEMP/copies/second"
      - run: HOLDFAST_RELEASE_FOLDER="$RUNNER_TEMP/copies/first" npm run soak -- release

  draft:
    name: Push the image and draft the release
    if: github.ref_type == 'tag'
    needs: try
    runs-on: ubuntu-24.04
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: first
          path: dist
      - name: Collect the source code of the libraries under the LGPL, MPL and GPL
        run: |
          sources=holdfast-${GITHUB_REF_NAME#v}-third-party-sources
          mkdir "$sources"
          jq -r '.. | objects | select(.type == "source-distribution") | .url' dist/*.cdx.json | sort -u |
            while read -r url; do
              name=${url#https://}
              curl --fail --silent --show-error --location --retry 3 --output "$sources/${name//\//_}" "$url"
            done
          tar -cf "dist/$sources.tar" "$sources"
          cd dist
          sha256sum "$sources.tar" >> SHA256SUMS
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-checksums: dist/SHA256SUMS
      - name: Build the image from the tarballs, and push it
        run: |
          sudo apt-get update
          sudo apt-get install --yes qemu-user-static
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          for architecture in x64 arm64; do
            tree=holdfast-$version-linux-$architecture
            tar -xzf "dist/$tree.tar.gz" -C "$RUNNER_TEMP"
            docker buildx build --platform "linux/${architecture/x64/amd64}" --build-context "tree=$RUNNER_TEMP/$tree" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --label "org.opencontainers.image.revision=$GITHUB_SHA" \
              --tag "$image-$architecture" --push .
          done
          docker buildx imagetools create --tag "$image" "$image-x64" "$image-arm64"
      - name: Draft the release
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { isWanted = ($2 == version); next } isWanted' CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" dist/* --draft --verify-tag --title "Holdfast ${GITHUB_REF_NAME#v}" --notes-file notes.md
