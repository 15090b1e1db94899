package io.quorate.replica.snapshot;

/** The bytes are not a valid manifest. They are forged, corrupt or from a later release. */
public final class MalformedManifest extends Exception {

    private static final long serialVersionUID = 1L;

    MalformedManifest(String what) {
        super(what);
    }
}
