package io.quorate.replica.offender;

import io.quorate.boot.config.KvdConfig;

public record SeesBootFromRing2(KvdConfig config) {}
