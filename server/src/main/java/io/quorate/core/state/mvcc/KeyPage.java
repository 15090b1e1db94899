package io.quorate.core.state.mvcc;

import io.quorate.core.command.KeyVersion;

import java.util.List;

/**
 * A page of a range, in the requested order.
 *
 * @param versions the keys of the page
 * @param last whether this is the last page
 */
public record KeyPage(List<KeyVersion> versions, boolean last) {}
