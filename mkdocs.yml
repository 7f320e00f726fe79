# The documentation as a site. docs/check builds and checks it; `mkdocs serve` shows it at http://127.0.0.1:8000/.
site_name: consul-kv
site_description: A distributed key-value store with watches, health checks and service discovery, compatible with Consul
site_dir: target/site
strict: true
hooks:
  - docs/hooks.py

theme:
  name: material
  font: false # the site loads nothing from other hosts
  features:
    - content.code.copy
    - navigation.sections
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: material/weather-night, name: Dark colours }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: material/weather-sunny, name: Light colours }
extra_css:
  - site.css

plugins:
  - search:
      separator: '[\s\-.,:=/?`"()]+' # so that `rpc_rate` finds `limits.rpc_rate`

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # the anchors of GitHub

nav:
  - Overview: index.md
  - Get started:
      - Tutorial: guides/tutorial.md
      - Concepts: guides/concepts.md
      - Examples: examples/README.md
  - Core guides:
      - Keys and transactions: guides/kv.md
      - Watches: guides/watches.md
      - Health checks: guides/health-checks.md
      - Service discovery: guides/service-discovery.md
      - Locks and leader election: guides/locks.md
      - Guarantees and consistency: guides/guarantees.md
  - Connect applications:
      - Java: guides/jvm.md
      - Coordinate workers: guides/coordination.md
      - Other languages: guides/languages.md
      - Integrations: guides/integrations.md
  - Deploy:
      - Installation: guides/install.md
      - From nothing to production: guides/production.md
      - Run a cluster: guides/operations.md
      - Kubernetes: guides/kubernetes.md
      - Sizing: guides/sizing.md
      - Security: guides/security.md
      - Migrate from Consul: guides/migration.md
  - Operate:
      - Web interface: guides/web-interface.md
      - Monitoring: guides/monitoring.md
      - Backup and restore: guides/backup.md
      - A second site: guides/second-site.md
      - Upgrade and downgrade: guides/upgrade.md
      - Rate limits and overload: guides/rate-limits.md
  - Handle failures:
      - Troubleshooting: guides/doctor.md
      - Activity log and alerts: guides/activity.md
      - Failover and degraded servers: guides/failover.md
      - Stale reads and outages: guides/outage.md
  - Add-ons:
      - Sync keys from files: guides/kv-sync.md
      - Change configuration safely: guides/safe-changes.md
      - Spring Boot configuration: guides/spring-config.md
      - Recipes with health-checked keys: guides/key-health.md
      - Service identity: guides/service-identity.md
  - Look up:
      - Commands and settings:
          - Commands: reference/commands.md
          - Output and errors: reference/command-line.md
          - Configuration: reference/configuration.md
          - Limits: reference/limits.md
          - Metrics: reference/metrics.md
          - Agent runtime: reference/operations.md
          - Agent cache: reference/outage.md
          - Supervised programs: reference/processes.md
          - Configuration rollouts: reference/rollouts.md
          - Security reference: reference/security.md
      - APIs:
          - HTTP API (OpenAPI): reference/openapi.md
          - HTTP errors: reference/errors.md
          - Key-value API: reference/kv.md
          - Stream API: reference/streams.md
          - Discovery reference: reference/discovery.md
          - Health check reference: reference/health-checks.md
          - Agentless registration: reference/agentless.md
          - Activity log API: reference/activity.md
          - Health-checked key API: reference/key-health.md
          - Java reference: reference/jvm.md
      - Compatibility:
          - Compatibility with Consul: reference/compatibility.md
          - Migration reference: reference/migration.md
          - Versioning and stability: reference/stability.md
      - Glossary: reference/glossary.md
  - Contribute:
      - Contributing: CONTRIBUTING.md
      - Design:
          - Architecture: internals/architecture.md
          - Code map: internals/code-map.md
          - Recipes: internals/recipes.md
          - Gossip: internals/gossip.md
          - Web interface design: internals/web-interface.md
          - Decision records: internals/adr/README.md
      - Tests and releases:
          - Testing: internals/testing.md
          - Simulator: internals/simulator.md
          - Fault tests: internals/faults.md
          - Benchmarks: internals/benchmarks.md
          - Releasing: internals/releasing.md
