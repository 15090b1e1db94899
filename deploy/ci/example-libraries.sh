#!/bin/sh
# Installs what the programs in docs/examples need into a directory: Python with gRPC, and Node.js's packages.
set -eu

directory=${1:?Usage: example-libraries.sh DIRECTORY}
[ -x "$directory/python/bin/python" ] ||
    micromamba create --quiet --yes --prefix "$directory/python" --channel conda-forge python=3.12 grpcio-tools
[ -d "$directory/node_modules/@grpc/grpc-js" ] ||
    npm install --prefix "$directory" --silent --ignore-scripts --no-audit --no-fund @grpc/grpc-js@1.14 @grpc/proto-loader@0.8
