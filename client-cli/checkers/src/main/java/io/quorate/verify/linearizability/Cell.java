package io.quorate.verify.linearizability;

/**
 * The state of one key in the {@link Register} model.
 *
 * @param value empty if the key does not exist
 * @param modRevision the revision that stored the value; 0 if no response shows it
 */
record Cell(boolean exists, String value, long modRevision) {

    static final Cell ABSENT = new Cell(false, "", 0);

    static Cell of(String value, long modRevision) {
        return new Cell(true, value, modRevision);
    }

    @Override
    public String toString() {
        if (!exists) return "absent";
        return modRevision == 0 ? value : value + " of revision " + modRevision;
    }
}
