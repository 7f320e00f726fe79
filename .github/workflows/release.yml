# Tests, builds and publishes the release of a tag such as v1.2.3. docs/internals/releasing.md lists its settings.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with: { options: --all }

  build:
    strategy:
      matrix:
        include:
          - { processor: amd64, runner: ubuntu-24.04 }
          - { processor: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    container:
      image: debian:13
      options: --privileged --init --volume /tmp # Buildah's storage cannot be on the container's own file system
    steps:
      - run: apt-get update && apt-get install -y ca-certificates curl git libatomic1
      - uses: actions/checkout@v7
      - run: git config --global safe.directory "$GITHUB_WORKSPACE"
      - run: tests/run packages release | xargs apt-get install -y
      - uses: ./.github/actions/tools
      - run: release/build
      - name: Compare the tag with the version
        run: test "v$(cut -d' ' -f1 target/release/tree/lib/release)" = "$GITHUB_REF_NAME"
      - run: release/reproduce
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.processor }}
          path: target/release/consul-kv[-_]*
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@v7
      # Both processors make the same portable archive and Helm chart. The second download replaces the first.
      - uses: actions/download-artifact@v8
        with: { name: arm64, path: target/release }
      - uses: actions/download-artifact@v8
        with: { name: amd64, path: target/release }
      - run: sha256sum consul-kv* >SHA256SUMS
        working-directory: target/release
      - uses: actions/attest-build-provenance@v4
        with:
          subject-checksums: target/release/SHA256SUMS

      - uses: ./.github/actions/tools
      - uses: actions/setup-java@v6 # for the key
        with:
          distribution: temurin
          java-version: 25
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
      - name: Build and sign the libraries
        run: release/libraries/build "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
        env:
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
      - name: Upload the libraries for review
        run: |
          token=$(printf %s "$CENTRAL_USERNAME:$CENTRAL_PASSWORD" | base64 --wrap=0)
          curl --fail-with-body --header @- --form bundle=@target/libraries/bundle.zip \
            'https://central.sonatype.com/api/v1/publisher/upload?publishingType=USER_MANAGED' <<<"Authorization: Bearer $token"
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}

      - name: Push the image for both processors
        run: |
          version=${GITHUB_REF_NAME#v}
          buildah login --username "$IMAGE_USERNAME" --password-stdin "${IMAGE%%/*}" <<<"$IMAGE_PASSWORD"
          buildah manifest create images
          for archive in target/release/*-image-*.tar.zst; do
            buildah manifest add images "docker-archive:$archive"
          done
          buildah manifest push --all --format v2s2 images "docker://$IMAGE:$version"
        env:
          IMAGE: ${{ vars.IMAGE }}
          IMAGE_USERNAME: ${{ secrets.IMAGE_USERNAME }}
          IMAGE_PASSWORD: ${{ secrets.IMAGE_PASSWORD }}

      - name: Publish the archives, packages, Helm chart and checksums
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file CHANGELOG.md target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
