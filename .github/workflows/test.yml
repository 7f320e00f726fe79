# Runs the gate for each change, and the commands of the README on other systems. The other workflows call it with --all.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      options:
        description: The options of .ci/run
        type: string
        required: true

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 165 # .ci/run has a lower limit of its own
    container:
      image: debian:12
      # The tests create namespaces, and mount disk images and overlays. Those cannot be on the container's own overlay.
      options: --privileged --init --volume /tmp
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git libatomic1
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # the linters check only files that were added after a commit
      - run: git config --global safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run ${{ inputs.options }}

  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      # The launcher has to find Homebrew's JDK by itself.
      - run: brew install openjdk@25 maven
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: .ci/first-run

  newest-jdk:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:13 # the runner itself has a JDK 25, which the launcher would prefer
      options: --init
    steps:
      - run: apt-get update && apt-get install -y ca-certificates curl git jq libatomic1
      - uses: actions/checkout@v7
      - id: newest
        run: |
          version=$(curl -fsS https://api.adoptium.net/v3/info/available_releases | jq -e .most_recent_feature_release)
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - uses: ./.github/actions/tools
        with: { java-version: "${{ steps.newest.outputs.version }}" }
      - run: .ci/first-run
