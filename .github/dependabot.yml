version: 2
updates:
  - package-ecosystem: nuget
    directories: [/, /packaging, /tests/tools]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      nuget:
        update-types: [minor, patch]
    ignore:
      # Updated by hand: see Directory.Packages.props.
      - dependency-name: DotNext.Net.Cluster
      - dependency-name: JsonSchema.Net

  - package-ecosystem: npm
    directory: /.ci
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      lint:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
