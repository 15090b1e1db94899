package io.quorate.cli.kv;

import io.quorate.cli.base.KeyRangeOptions;
import io.quorate.client.Keys;

import picocli.CommandLine.Parameters;

import java.util.Optional;

/** The keys of a command: one key, a prefix or a range. */
final class KeyOptions extends KeyRangeOptions {

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private Optional<String> key;

    /** The keys that the command line names, by exactly one of KEY, --prefix and --range. */
    Keys keys() {
        return requiredKeys(key);
    }
}
