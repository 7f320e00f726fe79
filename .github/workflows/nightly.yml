# Runs all tiers of tests every night, the Helm chart on a kubelet, the seeded tests and the simulator with new
# seeds, and a new sample of the long fault tests.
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

  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
        with: { cache: maven }
      # The output ends with the options that replay each failure.
      - run: tests/run seeds

  simulator:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
        with: { cache: maven }
      - run: tests/run simulator --minutes 60 --all-situations
      - run: tests/simulator/find-bugs

  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # As in test.yml. The root of the runner's cgroups v2 delegates its controllers, and that of a container does not.
      options: --privileged --init --volume /tmp --cgroupns=host --volume /lib/modules:/lib/modules:ro
    env:
      CONSUL_KUBERNETES_CGROUP: /sys/fs/cgroup
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git kmod libatomic1
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # the test of the upgrade builds the previous release
      - run: git config --global safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v3
      - run: modprobe br_netfilter
      - run: .ci/install kubernetes
      - run: tests/run kubernetes

  long-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 270 # the build, the budget, the fuzzed input, and a last case that hangs
    container:
      image: debian:12
      # As in test.yml.
      options: --privileged --init --volume /tmp
    defaults:
      run:
        shell: bash
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git libatomic1
      - uses: actions/checkout@v7
      - run: git config --global safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/install faults
      # Without --seed, each run picks a new one and prints it.
      - run: tests/run long-faults --minutes 180
      # The seeded tests that `tests/run seeds` omits, because they need root.
      - if: success() || failure()
        run: tests/run faults -Dtest.seeds=new '-Dtest=org/consulkv/faults/fuzz/*Test'
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: long-faults, path: tests/faults/target/long-faults }
