# Runs all tiers of tests every night, and a new sample of the long fault tests.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with: { options: --all }

  long-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 240 # the build, the budget, and a last case that hangs
    container:
      image: debian:12
      # As in test.yml.
      options: --privileged --init --volume /tmp
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git maven
      - uses: actions/checkout@v4
      - run: git config --global safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/install faults
      # Without --seed, each run picks a new one and prints it.
      - run: tests/run long-faults --minutes 180
      - if: failure()
        uses: actions/upload-artifact@v4
        with: { name: long-faults, path: tests/faults/target/long-faults }
