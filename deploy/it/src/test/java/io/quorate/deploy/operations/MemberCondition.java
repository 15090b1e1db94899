package io.quorate.deploy.operations;

import java.util.List;

/** The table of what a member can suffer from, and of what an operator must then see. */
@SuppressWarnings("ImmutableEnumChecker")
enum MemberCondition {
    /** The leader of group 1 reports that a placed group lacks the copy of another member. */
    SOUND(
            "200 ok",
            "",
            "\"up\":true(?!.*\"problems\":\\[\"(?!counts too few copies[^\"]*\"]))",
            ""),
    DOWN("no answer", "does not answer", "\"up\":false", "MemberDown", "PeerDisconnected"),
    REFUSED(
            "503 .*lost its data directory.*",
            "has lost its data directory",
            "lost its data directory",
            "MemberRefused",
            "PeerDisconnected",
            "NoLeader"),

    FULL(
            "200 ok|503 .*disk is full.*",
            "has a full disk",
            "has a full disk",
            "DiskFull",
            "DiskFillsUp",
            "StoreStalls"),
    HUNG("503 .*the disk hangs.*", "has a disk that hangs", "has a disk that hangs", "DiskHangs");

    /** The alerts that may be true whenever a member does no work. */
    static final List<String> ALERTS_OF_ALL =
            List.of("MemberLags", "GroupLags", "QuorumKeyspaceDegraded", "TooFewCopies");

    /** A pattern for the status and the body of its {@code /readyz}. */
    final String readyz;

    /** What {@code kvctl health} says after its id. */
    final String health;

    /** A pattern within its row in the console's data. */
    final String console;

    /** The alert that must fire for it, without the prefix of all alerts. */
    final String alert;

    /** The other alerts that may be true. No further one may fire. */
    final List<String> trueAlerts;

    MemberCondition(
            String readyz, String health, String console, String alert, String... trueAlerts) {
        this.readyz = readyz;
        this.health = health;
        this.console = console;
        this.alert = alert;
        this.trueAlerts = List.of(trueAlerts);
    }
}
