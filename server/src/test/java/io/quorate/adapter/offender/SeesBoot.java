package io.quorate.adapter.offender;

import io.quorate.boot.config.KvdConfig;

public record SeesBoot(KvdConfig config) {}
