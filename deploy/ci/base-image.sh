#!/usr/bin/env bash
# Makes the base image where no registry is reached: a minimal Debian by debootstrap, under the tag
# that the Dockerfile asks for. As root, or with sudo that asks nothing. Does nothing if it is there.
# It has age, so that `docker build` needs no network. One that was made without age is replaced.
# Without a tag as its argument, it makes the builder image too, which docker-compose.yml needs.
set -euo pipefail

if (($# == 0)); then
    bash "$0" debian:bookworm-slim
    docker image inspect maven:3.10-eclipse-temurin-25 >/dev/null 2>&1 ||
        "$(dirname -- "$0")/builder-image.sh"
    exit
fi

tag=$1
mirror=${DEBIAN_MIRROR-} # debootstrap has one of its own

# `docker import` leaves a comment, and an image of a registry has another or none.
if comment=$(docker image inspect --format '{{.Comment}}' "$tag" 2>/dev/null); then
    if [[ $comment != Imported* ]]; then exit 0; fi
    if docker run --rm --network none "$tag" age --version >/dev/null 2>&1; then exit 0; fi
fi

as_root=()
if [[ $(id -u) != 0 ]]; then as_root=(sudo -n); fi
if ! [[ -x /usr/sbin/debootstrap ]]; then
    "${as_root[@]}" apt-get update -q
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
        apt-get install -q -y --no-install-recommends debootstrap
fi

root=$(mktemp -d)
trap '"${as_root[@]}" rm -rf -- "$root"' EXIT
echo "Making $tag by debootstrap"
# shellcheck disable=SC2086
"${as_root[@]}" /usr/sbin/debootstrap --variant=minbase --include=age bookworm "$root/debian" $mirror \
    >"$root/log" 2>&1 || {
    tail -n 20 -- "$root/log" >&2
    exit 1
}
"${as_root[@]}" rm -rf -- "$root"/debian/var/cache/apt/archives/*.deb "$root"/debian/var/lib/apt/lists/*
"${as_root[@]}" tar -C "$root/debian" -c . | docker import - "$tag"
