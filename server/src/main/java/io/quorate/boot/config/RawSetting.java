package io.quorate.boot.config;

/**
 * A setting's text as it was written, and its origin as messages show it: {@code --id}, {@code
 * KVD_ID}, {@code kvd.conf line 3}.
 */
record RawSetting(String text, String origin) {

    static final String DEFAULT = "default";
}
