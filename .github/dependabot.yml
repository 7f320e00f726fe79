# One pull request a week for each group. A new major version of a library gets a pull request of its own.
version: 2
updates:
  - package-ecosystem: maven
    # The root covers its modules. The gRPC that tests/frameworks runs is old on purpose.
    directories: [/, /examples/java]
    exclude-paths: [tests/frameworks/**]
    schedule: { interval: weekly }
    commit-message: { prefix: build }
    groups:
      network:
        patterns: ["io.netty:*", "dnsjava:*"]
      # Read core/consensus/ratis-defects.md before you merge this one.
      ratis:
        patterns: ["org.apache.ratis:*"]
      plugins:
        patterns: ["*-plugin", "org.pitest:*"]
      analysis:
        patterns: ["com.google.errorprone:*", "com.google.googlejavaformat:*", "com.uber.nullaway:*", "de.thetaphi:*"]
      libraries:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # It must start on a Maven that is too old; see pom.xml.
      - { dependency-name: "org.apache.maven.plugins:maven-enforcer-plugin", versions: ["[3.8,)"] }

  - package-ecosystem: npm
    directories: [/api/ui, /release/http-api, /tests/interop/openapi, /tests/interop/src/test/npm, /tests/lint]
    schedule: { interval: weekly }
    commit-message: { prefix: build }
    groups:
      npm:
        patterns: ["*"]
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/tools]
    schedule: { interval: weekly }
    commit-message: { prefix: build }
    groups:
      actions:
        patterns: ["*"]
