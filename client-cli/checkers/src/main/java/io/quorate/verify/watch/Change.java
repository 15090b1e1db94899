package io.quorate.verify.watch;

import java.util.Optional;

/**
 * One change of a key in the store.
 *
 * @param revision the revision of the change; several changes may share one, in the given order
 * @param value empty for a delete
 */
public record Change(long revision, String key, Optional<String> value) {}
