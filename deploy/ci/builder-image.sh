#!/usr/bin/env bash
# Makes the builder image where no registry is reached, under the tag that the Dockerfile asks for or
# the one given. It is the base image with this machine's JDK 25, Maven and local repository. After an
# `mvn package` here, a build in it has nothing to download.
set -euo pipefail

tag=${1:-maven:3.10-eclipse-temurin-25}
base=${QUORATE_BASE:-debian:bookworm-slim}

jdk=
for home in "${JAVA_HOME-}" /usr/lib/jvm/* "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/*; do
    if grep -Eqs '^JAVA_VERSION="25[".]' "$home/release" && [[ -x $home/bin/javac ]]; then
        jdk=$home
        break
    fi
done
if [[ -z $jdk ]] || ! command -v mvn >/dev/null; then
    echo "The builder image needs a JDK 25 and Maven on this machine." >&2
    exit 1
fi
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
