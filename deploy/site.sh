#!/usr/bin/env bash
# Builds the manual as a site with search and a sidebar. A dead link, or a page that docs/mkdocs.yml does not list,
# fails the build. To read the site: python3 -m http.server --bind 127.0.0.1 --directory deploy/target/site
set -euo pipefail

(($# == 0)) || { echo 'Usage: site.sh' >&2 && exit 2; }
command -v mkdocs >/dev/null || { echo 'site: install mkdocs and mkdocs-material' >&2 && exit 1; }
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
pages=$work/pages
mkdir -- "$pages"

# The pages keep their paths in the repository, so that their links work in both places.
protocol=proto/src/main/protobuf/quorate/v1
cp --recursive --parents --dereference --target-directory="$pages" -- docs ./*.md LICENSE "$protocol" \
    deploy/bench/README.md deploy/helm/quorate/values.yaml server/simulator/src/test/mutants
mv -- "$pages/docs/mkdocs.yml" "$work"
cp -- deploy/build/site_hooks.py "$work"
{
    printf '# Protocol files\n\nThese files define the gRPC API, with a comment for each field.\n\n'
    for file in "$protocol"/*.proto; do echo "- [${file##*/}](${file##*/})"; done
} >"$pages/$protocol/README.md"

mkdocs build --strict --config-file "$work/mkdocs.yml" --site-dir "$PWD/deploy/target/site"
echo 'The site is in deploy/target/site'
