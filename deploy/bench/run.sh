#!/bin/sh
# Runs a benchmark on this machine. See --help. The program is io.quorate.deploy.bench in deploy/it.
set -eu

tree=$(cd -- "$(dirname -- "$0")/../.." && pwd)
home=$tree/deploy/target/quorate
classes=$tree/deploy/it/target/test-classes
if [ ! -x "$home/runtime/bin/java" ] || [ ! -d "$classes/io/quorate/deploy/bench" ]; then
    echo "bench: nothing is built; run: mvn -q -DskipTests package" >&2
    exit 1
fi

# shellcheck disable=SC2086
exec "$home/runtime/bin/java" -XX:+UseSerialGC -Xmx512m -XX:-UsePerfData \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled -Dstdout.encoding=UTF-8 \
    -Djava.library.path="$home/lib/native" -Dquorate.distribution="$home" ${BENCH_JAVA_OPTS-} \
    -cp "$classes:$tree/client-cli/testkit/target/classes:$home/lib/*" \
    io.quorate.deploy.bench.Bench "$@"
