/**
 * A fast and exact check for histories whose responses carry revisions. The revisions say in which
 * order the operations took effect, and the check is whether that order explains every response.
 * Since it trusts the revisions, it must not be the only check: {@code linearizability} checks the
 * same history without them.
 *
 * <p>Start reading at {@link io.quorate.verify.revision.RevisionOrder}.
 */
package io.quorate.verify.revision;
