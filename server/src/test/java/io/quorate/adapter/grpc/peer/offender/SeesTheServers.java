package io.quorate.adapter.grpc.peer.offender;

import io.quorate.adapter.grpc.GrpcServers;

public record SeesTheServers(GrpcServers seen) {}
