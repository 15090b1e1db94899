package io.quorate.transport.offender;

import io.quorate.adapter.http.HttpLimits;

public record SeesAnAdapter(HttpLimits limits) {}
