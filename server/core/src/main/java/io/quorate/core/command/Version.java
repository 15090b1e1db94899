package io.quorate.core.command;

import io.quorate.core.Bytes;

/**
 * One version of a key.
 *
 * @param modRevision the revision that stored it
 * @param createRevision the revision at which the key was last created
 * @param version how many times the key was written since it was created; the first put makes it 1
 * @param lease the lease it is attached to; 0 for none
 */
public record Version(
        Bytes value, long modRevision, long createRevision, long version, long lease) {

    public Version withoutValue() {
        return new Version(Bytes.EMPTY, modRevision, createRevision, version, lease);
    }

    /** A copy of this version that shares no byte array with it. */
    public Version copied() {
        var own = Bytes.wrap(value.toArray());
        return new Version(own, modRevision, createRevision, version, lease);
    }
}
