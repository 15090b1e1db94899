package io.quorate.replica.journal;

/** A later version of this program wrote the journal, in a format that this version cannot read. */
public final class JournalVersionException extends Exception {

    private static final long serialVersionUID = 1L;

    JournalVersionException(String file, int version, int known) {
        super(
                "journal file "
                        + file
                        + " has format version "
                        + version
                        + ", and this release reads versions up to "
                        + known
                        + ". kvd has changed nothing. Start the release that wrote the file, or a"
                        + " later one");
    }
}
