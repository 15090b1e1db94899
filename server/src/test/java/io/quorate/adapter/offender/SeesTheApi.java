package io.quorate.adapter.offender;

import io.quorate.api.grpc.GrpcServers;

public record SeesTheApi(GrpcServers seen) {}
