package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.OptionalLong;

/**
 * One member of a group, as the log describes it.
 *
 * @param id the member's id, which no other node ever gets, even after this member is removed
 * @param address the {@code host:port} at which peers reach the member; empty if unknown. Engines
 *     only carry the address; the transport interprets it
 * @param incarnation the member's disk id, drawn at random when its data directory is created and
 *     never 0; empty until a leader has heard from the member
 * @param now whether the member is a voter or a learner, until the membership change completes
 * @param next what the member is after that change; the same as {@code now} if no change is in
 *     progress
 */
public record Member(
        NodeId id, String address, OptionalLong incarnation, Suffrage now, Suffrage next) {

    /** Whether a member votes, only receives the log, or has left. */
    public enum Suffrage {
        /** The member votes, and counts toward quorums. */
        VOTER,
        /** The member receives the log, but counts toward no quorum. */
        LEARNER,
        /** The node is no longer a member. */
        GONE
    }

    /** The longest address, in characters: room for a host name of 253 and a port. */
    public static final int ADDRESS_CHARACTERS_MAX = 300;

    /**
     * @throws IllegalArgumentException if the address is not printable ASCII or too long, the
     *     incarnation is 0, or {@code now} is {@link Suffrage#GONE}
     */
    public Member {
        if (now == Suffrage.GONE) throw new IllegalArgumentException(id + " is not a member");
        if (!isAddress(address)) {
            throw new IllegalArgumentException("no address of a member: '" + address + "'");
        }
        if (incarnation.isPresent() && incarnation.getAsLong() == 0) {
            throw new IllegalArgumentException("no incarnation is 0");
        }
    }

    /** Whether a text is short enough for an address, and printable ASCII without spaces. */
    static boolean isAddress(String text) {
        return text.length() <= ADDRESS_CHARACTERS_MAX
                && text.chars().allMatch(c -> c > ' ' && c < 0x7F);
    }

    /** A member whose data directory id is not known yet, and whose role is not changing. */
    static Member withoutIncarnation(NodeId id, String address, Suffrage suffrage) {
        return new Member(id, address, OptionalLong.empty(), suffrage, suffrage);
    }

    /** A copy with a new address, and the role to take when the membership change completes. */
    Member towards(String newAddress, Suffrage newSuffrage) {
        return new Member(id, newAddress, incarnation, now, newSuffrage);
    }

    public Member withAddress(String newAddress) {
        return new Member(id, newAddress, incarnation, now, next);
    }

    /** This member after the membership change under way has completed. */
    Member settled() {
        return new Member(id, address, incarnation, next, next);
    }

    Member withIncarnation(long newIncarnation) {
        return new Member(id, address, OptionalLong.of(newIncarnation), now, next);
    }
}
