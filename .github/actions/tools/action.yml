name: tools
description: Puts a JDK, Maven and Node.js on the PATH. The packages of Debian and Ubuntu are too old. Needs curl and libatomic1.

inputs:
  java-version:
    description: The feature release of the JDK
    default: "25"
  cache:
    description: With "maven", keeps Maven's downloads between runs
    default: ""

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with: { distribution: temurin, java-version: "${{ inputs.java-version }}", cache: "${{ inputs.cache }}" }
    - uses: actions/setup-node@v7
      with: { node-version: 26 }
    - shell: bash
      env:
        VERSION: 3.10.3
        SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
      run: |
        cd "$RUNNER_TEMP"
        curl -fsS --retry 3 -o maven.tar.gz "https://archive.apache.org/dist/maven/maven-3/$VERSION/binaries/apache-maven-$VERSION-bin.tar.gz"
        sha512sum --check <<<"$SHA512  maven.tar.gz"
        tar -xzf maven.tar.gz
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
