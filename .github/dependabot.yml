version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # These have to fit each other.
      grpc:
        patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
