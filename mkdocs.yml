# The documentation as a site. docs/check builds and checks it; `mkdocs serve` shows it at http://127.0.0.1:8000/.
site_name: consul-kv
site_description: A replicated key-value store with service discovery, compatible with Consul
site_dir: target/site
strict: true
hooks:
  - docs/hooks.py

theme:
  name: material
  font: false # the site loads nothing from other hosts
  features:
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
  - Guides:
      - Tutorial: guides/tutorial.md
      - Concepts: guides/concepts.md
      - Key-value store: guides/kv.md
      - Service discovery: guides/service-discovery.md
      - Options of checks: guides/check-options.md
      - Status of checks: guides/check-status.md
      - Keys with health: guides/key-health.md
      - Keys from files: guides/kv-sync.md
      - Streams: guides/streams.md
      - Locks: guides/locks.md
      - Java: guides/jvm.md
      - Other languages: guides/languages.md
      - nginx: guides/nginx.md
      - Web interface: guides/web-interface.md
      - Installation: guides/install.md
      - Operations: guides/operations.md
      - Monitoring: guides/monitoring.md
      - Finding problems: guides/doctor.md
      - Sick servers: guides/sick-servers.md
      - When the servers are down: guides/outage.md
      - Sizing: guides/sizing.md
      - Security: guides/security.md
      - Service identity: guides/service-identity.md
      - Integrations: guides/integrations.md
      - Migration: guides/migration.md
  - Reference:
      - Commands: reference/commands.md
      - Errors of commands: reference/command-errors.md
      - Output, editing and completion: reference/command-line.md
      - Configuration: reference/configuration.md
      - Metrics: reference/metrics.md
      - What stays compatible: reference/stability.md
      - Release 1.1 in detail: reference/release-1.1.md
      - Compatibility with Consul: reference/compatibility.md
      - Consul's client agents: reference/consul-agents.md
      - Additions in Consul's releases: reference/consul-releases.md
      - OpenAPI: reference/openapi.md
      - Glossary: reference/glossary.md
  - Reference by feature:
      - Keys in detail: reference/kv.md
      - Keys from files in detail: reference/kv-sync.md
      - Keys with health in detail: reference/key-health.md
      - Presence and draining: reference/presence.md
      - Health thresholds: reference/health-thresholds.md
      - Streams in detail: reference/streams.md
      - Views on client agents: reference/views.md
      - Operations in detail: reference/operations.md
      - Options of checks in detail: reference/check-options.md
      - Status of checks in detail: reference/check-status.md
      - Automatic removal in detail: reference/removal.md
      - Findings of the doctor: reference/doctor.md
      - Locks in detail: reference/locks.md
      - Java in detail: reference/jvm.md
      - Web interface in detail: reference/web-interface.md
      - Installation in detail: reference/install.md
      - Monitoring in detail: reference/monitoring.md
      - Last known answers: reference/outage.md
      - Load and rate limits: reference/load.md
      - Sizing in detail: reference/sizing.md
      - Security in detail: reference/security.md
      - Service identity in detail: reference/service-identity.md
      - Integrations in detail: reference/integrations.md
      - Migration in detail: reference/migration.md
  - Internals:
      - Architecture: internals/architecture.md
      - Code map: internals/code-map.md
      - Recipes: internals/recipes.md
      - Testing: internals/testing.md
      - Gossip: internals/gossip.md
      - Defects of Ratis: internals/ratis.md
      - Web interface: internals/web-interface.md
      - Fault tests: internals/faults.md
      - Fuzzing: internals/fuzzing.md
      - Benchmarks: internals/benchmarks.md
      - Releasing: internals/releasing.md
      - Compatibility ledger: internals/compatibility-ledger.md
      - Decision records: internals/adr/README.md
