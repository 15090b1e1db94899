package io.quorate.client;

import java.util.List;

/** The ids of the leases that have not ended, ascending. */
public record LeaseList(Header header, List<Long> leases) implements CallResult {}
