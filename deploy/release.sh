#!/usr/bin/env bash
# Makes the files of a release in deploy/target/release. It publishes nothing. See RELEASING.md.
set -euo pipefail
umask 022
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

fail() {
    printf 'release: %s\n' "$*" >&2
    exit 1
}

case $* in
    '') image=yes ;;
    --no-image) image=no ;;
    *)
        echo 'Usage: release.sh [--no-image]' >&2
        exit 2
        ;;
esac
if [[ -e .git ]]; then
    changes=$(git status --porcelain)
    [[ -z $changes ]] || fail "the tree has changes that are not committed"
fi
if [[ $image == yes ]]; then
    docker info >/dev/null 2>&1 || fail "no Docker engine answers; --no-image leaves the image out"
fi

# The phase verify makes the javadoc.
mvn --batch-mode --no-transfer-progress -DskipTests clean verify

home=deploy/target/quorate
out=deploy/target/release
version=$("$home/bin/kvd" --version | cut -d ' ' -f 2)
name=$(basename -- deploy/target/quorate-"$version"-*.tar.gz .tar.gz)
mkdir -- "$out"
cp -- "deploy/target/$name.tar.gz" "$home/THIRD-PARTY-NOTICES.txt" "$out"
cp -- "$home/sbom.cdx.json" "$out/$name.cdx.json"

# Puts a module's pom and jars where a Maven repository has them.
add_artifact() {
    local module=$1 artifact=$2 jar
    local folder=$out/maven/io/quorate/$artifact/$version
    install -D --mode 644 -- "$module/pom.xml" "$folder/$artifact-$version.pom"
    for jar in "$module/target/$artifact-$version"{,-sources,-javadoc}.jar; do
        if [[ -f $jar ]]; then cp -- "$jar" "$folder"; fi
    done
}
add_artifact . quorate
add_artifact proto quorate-proto
add_artifact proto/etcd quorate-etcd-proto
add_artifact server quorate-server
add_artifact server/embedded quorate-embedded
add_artifact client-cli quorate-client-cli
for module in client testkit checkers; do add_artifact "client-cli/$module" "quorate-$module"; done

if [[ $image == yes ]]; then
    docker build --build-arg "BASE=${QUORATE_BASE:-debian:bookworm-slim}" --build-arg "VERSION=$version" \
        --tag "quorate:$version" deploy
    docker save "quorate:$version" | gzip >"$out/$name-image.tar.gz"
fi

sums=$(cd -- "$out" && find . -type f -printf '%P\n' | LC_ALL=C sort | xargs sha256sum)
echo "$sums" >"$out/SHA256SUMS"
echo "Quorate $version is in $out"
