package io.quorate.simulation.world;

import java.util.SplittableRandom;

/**
 * The revisions that a restore skipped. Log indexes jump equally far.
 *
 * @param saved the last revision of the backup
 * @param width how far the numbers jump
 */
public record RestoreGap(long saved, long width) {

    /** Of a cluster that was not restored. */
    public static final RestoreGap NONE = new RestoreGap(0, 0);

    /** A restore makes the revision jump by a multiple of this. No run has so many writes. */
    public static final long UNIT = 100_000_000_000L;

    /** How far the numbers of keyspaces jump. */
    public static final int KEYSPACES = 1_000_000;

    /** How far the numbers of groups jump. */
    public static final int GROUPS = 1_000;

    /** What an index or a revision would be without the jump. It can index an array. */
    public static int dense(long number) {
        return Math.toIntExact(number % UNIT);
    }

    /** The inverse of {@link #dense}, for revisions. */
    long revision(long dense) {
        return dense <= saved ? dense : dense + width;
    }

    /** The revision at which the restored cluster begins. */
    public long end() {
        return saved + width;
    }

    /** Whether only the old cluster can have given this revision. */
    public boolean contains(long revision) {
        return revision > saved && revision < end();
    }

    /** How often the state was restored. A seed restores at most once. */
    public long epoch() {
        return width == 0 ? 0 : 1;
    }

    /** Draws a revision of this history between two others, both inclusive. */
    public long anyRevision(SplittableRandom random, long from, long to) {
        return revision(dense(from) + random.nextLong(dense(to) - dense(from) + 1L));
    }
}
