package io.quorate.replica.journal;

import java.util.Locale;

/** A later version of this program wrote the journal, in a format that this version cannot read. */
public final class JournalVersionException extends Exception {

    private static final long serialVersionUID = 1L;
    private static final String MESSAGE =
            "journal file %s has format version %s, and this release reads versions up to %s. kvd"
                    + " has changed nothing. Start the release that wrote the file, or a later one";

    JournalVersionException(String file, int version, int known) {
        super(String.format(Locale.ROOT, MESSAGE, file, version, known));
    }
}
