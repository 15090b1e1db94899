package io.quorate.verify.watch;

import java.util.Optional;

/**
 * One change.
 *
 * @param revision the revision of the change; one revision may have several, in the given order
 * @param value empty for a delete
 */
public record Change(long revision, String key, Optional<String> value) {}
