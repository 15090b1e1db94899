package io.quorate.replica.offender;

import io.quorate.boot.config.KvdConfig;

public record SeesBootFromReplica(KvdConfig config) {}
