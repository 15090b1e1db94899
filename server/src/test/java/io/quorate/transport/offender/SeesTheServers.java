package io.quorate.transport.offender;

import io.quorate.api.grpc.GrpcServers;

public record SeesTheServers(GrpcServers seen) {}
