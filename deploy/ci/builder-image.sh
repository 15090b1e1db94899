#!/usr/bin/env bash
# Makes the builder image where no registry is reached, under the tag that the Dockerfile asks for or
# the one given. It is the base image with this machine's Maven, its JDK and its local repository. After an
# `mvn package` here, a build in it has nothing to download.
set -euo pipefail

tag=${1:-maven:3.10-eclipse-temurin-25}
base=${QUORATE_BASE:-debian:bookworm-slim}

if ! command -v mvn >/dev/null; then
    echo "The builder image needs a JDK 25 and Maven on this machine." >&2
    exit 1
fi
jdk=$(mvn --version | sed -n 's/^Java version: .*runtime: //p')
maven=$(dirname -- "$(dirname -- "$(readlink -f -- "$(command -v mvn)")")")

context=$(mktemp -d)
trap 'rm -rf -- "$context"' EXIT
echo "Making $tag from $base"
# Debian's packages link to files all over the system.
cp -RL -- "$jdk" "$context/jdk"
cp -RL -- "$maven" "$context/maven"
mkdir -- "$context/repository"
if [[ -d $HOME/.m2/repository ]]; then cp -R -- "$HOME/.m2/repository" "$context"; fi
cat >"$context/Dockerfile" <<'TEXT'
ARG BASE
FROM ${BASE}
COPY jdk /opt/java/openjdk
COPY maven /usr/share/maven
COPY repository /root/.m2/repository
ENV JAVA_HOME=/opt/java/openjdk LANG=C.UTF-8 PATH=/opt/java/openjdk/bin:/usr/share/maven/bin:/usr/bin:/bin
TEXT
docker build --quiet --build-arg "BASE=$base" --tag "$tag" "$context"
