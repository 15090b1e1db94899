#!/bin/sh
# The builder stage of the Dockerfile: leaves the distribution in deploy/target/quorate. It keeps the
# one that the host has built, if that runs here and no source is newer. A folder is newer if a file
# in it was deleted.
set -eu

home=deploy/target/quorate
# The build writes the class archives last.
if [ -f $home/lib/kvctl.jsa ] && [ -f $home/lib/kvd.jsa ] && $home/bin/kvd --version &&
    { [ -z "${QUORATE_COMMIT-}" ] || grep -qsx -- "$QUORATE_COMMIT" $home/lib/commit; }; then
    newer=$(find pom.xml proto server client-cli docs deploy/pom.xml deploy/bin deploy/build \
        deploy/archive deploy/playground.sh deploy/systemd \
        -newer $home/lib/kvctl.jsa -print -quit)
    if [ -z "$newer" ]; then exit 0; fi
fi
rm -rf deploy/target
mvn --batch-mode --no-transfer-progress -Dmaven.test.skip --projects deploy --also-make package
