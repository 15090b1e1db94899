package io.quorate.cli.auth;

import io.quorate.cli.base.KeyRangeOptions;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.Text;
import io.quorate.client.AccountsResult;
import io.quorate.client.Grant;
import io.quorate.client.Keys;
import io.quorate.client.Right;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** The base of the commands that grant rights to a role or revoke them. */
abstract class GrantsCommand extends RoleCommand.OfRole {

    private static final List<Right> RIGHTS =
            Arrays.stream(Right.values()).filter(right -> right != Right.OTHER).toList();

    @Parameters(
            index = "1",
            paramLabel = "RIGHTS",
            description =
                    "With commas between them. Of keys: read, write, lock."
                            + " Of the cluster: lease, observe, operate, backup, root.")
    private String rights;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "KEY",
            description = "One key. Without KEY, --prefix and --range: all keys of the keyspace.")
    private Optional<String> key;

    @Mixin private KeyRangeOptions range;

    @Override
    public final Set<SharedOption> uses() {
        return SharedOption.ofRequests(SharedOption.KEYSPACE);
    }

    /** Prints one line for each grant: the role's name, then {@code verb}, then the grant. */
    final int report(AccountsResult result, String verb, List<Grant> grants) throws IOException {
        var lines = new StringJoiner("\n");
        for (Grant grant : grants) lines.add(role + " " + verb + " " + GrantFormatter.words(grant));
        return report(result, lines.toString());
    }

    final List<Grant> grants() {
        List<Right> named =
                Arrays.stream(rights.split(",", -1)).map(this::right).distinct().toList();
        Optional<Keys> keys = range.keys(key);
        if (named.stream().noneMatch(Right::isOfKeys)
                && (keys.isPresent() || isGiven("--keyspace"))) {
            throw usageError("only read, write and lock are limited to keys or to a keyspace");
        }
        String keyspace = globals().keyspace();
        Keys scope = keys.orElse(Grant.ALL_KEYS);
        return named.stream()
                .map(right -> right.isOfKeys() ? Grant.of(right, keyspace, scope) : Grant.of(right))
                .toList();
    }

    private Right right(String name) {
        for (Right right : RIGHTS) {
            if (right.name().equalsIgnoreCase(name)) return right;
        }
        List<String> names = RIGHTS.stream().map(Text::lowerCase).toList();
        throw usageError("'" + name + "' is not one of " + names);
    }
}
