package io.quorate.api.inspect;

/**
 * Why a data directory keeps a node from starting. {@code StartObstacleKind} in {@code
 * directory_report.proto} describes each.
 */
public enum ObstacleKind {
    WRONG_FLAGS,
    LATER_FORMAT,
    NO_ACCESS,
    FOREIGN_FILES,
    DAMAGED_FILE,
    DAMAGED_JOURNAL,
    DAMAGED_STORE,
    FULL_DISK,

    /**
     * A running node is using the directory. This kind never appears in a report, because no report
     * is written in that case.
     */
    IN_USE
}
