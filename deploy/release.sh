#!/usr/bin/env bash
# Makes the files of a release in deploy/target/release. It publishes nothing. See RELEASING.md.
set -euo pipefail
umask 022

fail() {
    printf 'release: %s\n' "$*" >&2
    exit 1
}
usage() {
    echo 'Usage: release.sh [--publisher FILE] [--sign KEY] [--no-image] [--no-chart] [--no-site] [--no-build]' >&2
    exit 2
}

image=yes chart=yes site=yes build=yes publisher='' key=''
while (($#)); do
    case $1 in
        --no-image) image=no ;;
        --no-chart) chart=no ;;
        --no-site) site=no ;;
        --no-build) build=no ;;
        --publisher | --sign)
            [[ -n ${2-} ]] || usage
            if [[ $1 == --sign ]]; then key=$2; else publisher=$(realpath --canonicalize-missing -- "$2"); fi
            shift
            ;;
        *) usage ;;
    esac
    shift
done
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
# shellcheck source=release-maven.sh
source deploy/release-maven.sh

# What can be refused is refused before the build, which takes minutes.
if [[ -e .git ]]; then
    changes=$(git status --porcelain)
    [[ -z $changes ]] || fail "the tree has changes that are not committed"
fi
if [[ $image == yes ]]; then
    docker info >/dev/null 2>&1 || fail "no Docker engine answers; --no-image leaves the image out"
fi
if [[ $chart == yes ]]; then
    command -v helm >/dev/null || fail "helm is not installed; --no-chart leaves the chart out"
fi
if [[ $site == yes ]]; then
    command -v mkdocs >/dev/null || fail "mkdocs is not installed; --no-site leaves the manual's site out"
fi
elements=''
if [[ -n $publisher ]]; then elements=$(publisher_elements "$publisher"); fi
if [[ -n $key ]]; then
    sign "$key" </dev/null >/dev/null || fail "gpg cannot sign with the key $key"
fi
jar=${JAVA_HOME:+$JAVA_HOME/bin/}jar
if [[ -n $publisher && -n $key ]]; then
    command -v "$jar" >/dev/null || fail "the bundle needs the program jar; set JAVA_HOME to a JDK"
fi

if [[ $build == yes ]]; then
    # The phase verify makes the javadoc.
    mvn --batch-mode --no-transfer-progress -Prelease -DskipTests clean verify
fi

home=deploy/target/quorate
out=deploy/target/release
[[ -x $home/bin/kvd ]] || fail "nothing is built; leave --no-build out"
version=$("$home/bin/kvd" --version | cut -d ' ' -f 2)
name=$(basename -- deploy/target/quorate-"$version"-*.tar.gz .tar.gz)
rm -rf -- "$out"
mkdir -- "$out"
cp -- "deploy/target/$name.tar.gz" "$home/THIRD-PARTY-NOTICES.txt" "$out"
cp -- "$home/sbom.cdx.json" "$out/$name.cdx.json"

make_repository "$out/maven" "$version" "$elements" "$key"
lacking=()
[[ -n $publisher ]] || lacking+=('--publisher FILE')
[[ -n $key ]] || lacking+=('--sign KEY')
if ((${#lacking[@]} == 0)); then
    "$jar" --create --no-manifest --file "$out/quorate-$version-central.zip" -C "$out/maven" io
fi

if [[ $chart == yes ]]; then
    helm package deploy/helm/quorate --version "$version" --app-version "$version" --destination "$out"
fi

if [[ $site == yes ]]; then
    deploy/site.sh
    tar --create --gzip --file "$out/quorate-$version-manual.tar.gz" --directory deploy/target \
        --owner=0 --group=0 --transform "s/^site/quorate-$version-manual/" site
fi

if [[ $image == yes ]]; then
    docker build --build-arg "BASE=${QUORATE_BASE:-debian:bookworm-slim}" --build-arg "VERSION=$version" \
        --tag "quorate:$version" deploy
    docker save "quorate:$version" | gzip >"$out/$name-image.tar.gz"
fi

sums=$(cd -- "$out" && find . -type f -printf '%P\n' | LC_ALL=C sort | xargs sha256sum)
echo "$sums" >"$out/SHA256SUMS"
echo "Quorate $version is in $out"
if ((${#lacking[@]})); then echo "It is not fit for Maven Central, which needs: ${lacking[*]}"; fi
