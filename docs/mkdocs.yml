# The manual as a site. deploy/site.sh builds it from a copy of the pages, in which paths are those of the repository.
site_name: Quorate
docs_dir: pages
use_directory_urls: false
hooks: [site_hooks.py]

theme:
  name: material
  font: false
  icon: {logo: material/database}
  features: [navigation.sections, navigation.tabs, navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Dark theme}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Light theme}

markdown_extensions:
  - tables
  - pymdownx.superfences
  - toc:
      permalink: true
      # Headings get the same anchors as in a plain file.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Start:
      - Quorate: README.md
      - All pages: docs/README.md
      - docs/users/tutorial.md
      - docs/concepts.md
      - docs/maturity.md
      - docs/users/guarantees.md
      - docs/users/comparison.md
      - docs/users/faq.md
  - Guides:
      - Clients:
          - docs/users/client.md
          - docs/users/spring.md
          - docs/users/etcd.md
          - docs/users/grpc.md
          - docs/users/http.md
          - docs/users/embedded.md
      - Keys:
          - docs/users/sessions.md
          - docs/users/watch.md
          - docs/users/locks.md
          - docs/users/transactions.md
          - docs/users/moving-data.md
      - Keyspaces:
          - docs/users/keyspaces.md
          - docs/users/partitions.md
          - docs/users/tenants.md
          - docs/users/quorum.md
  - Operations:
      - Set up:
          - docs/operating.md
          - docs/operators/kubernetes.md
          - docs/operators/security.md
          - docs/operators/single-sign-on.md
      - Run:
          - docs/operators/backups.md
          - docs/operators/upgrading.md
          - docs/operators/maintenance.md
          - docs/operators/console.md
          - docs/operators/metrics.md
      - Grow:
          - docs/operators/groups.md
          - docs/operators/placement.md
          - docs/operators/engines.md
      - Failures:
          - docs/operators/when-things-break.md
          - docs/operators/standby.md
          - docs/operators/snapshots.md
          - docs/operators/corruption.md
          - docs/operators/liveness.md
          - docs/operators/clocks.md
  - Reference:
      - docs/users/limits.md
      - docs/users/kvctl.md
      - docs/operators/flags.md
      - docs/users/client-reference.md
      - proto/src/main/protobuf/quorate/v1/README.md
      - docs/performance.md
      - docs/glossary.md
      - CHANGELOG.md
      - Security policy: SECURITY.md
  - Internals:
      - Design:
          - ARCHITECTURE.md
          - docs/internals/raft.md
          - docs/internals/paxos.md
          - docs/internals/quorum-protocol.md
          - docs/internals/storage.md
          - docs/internals/state-machine.md
          - docs/internals/state-transfer.md
          - docs/internals/two-phase-commit.md
          - docs/internals/placement.md
          - docs/internals/sites.md
      - Tests:
          - docs/internals/testing.md
          - docs/internals/checkers.md
          - docs/internals/simulator.md
          - docs/internals/planted-bugs.md
          - Table of planted bugs: server/simulator/src/test/mutants/README.md
          - docs/internals/pitfalls.md
          - deploy/bench/README.md
      - Project:
          - CONTRIBUTING.md
          - RELEASING.md
