package io.quorate.core.command;

import static io.quorate.core.access.AccountEditor.GRANTS_PER_ROLE_MAX;
import static io.quorate.core.access.AccountEditor.ROLES_PER_USER_MAX;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.Grant;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Validates changes of users and roles before they are proposed. */
public final class AccountLimits {

    /**
     * The pattern of valid names. It allows only ASCII, so no Unicode look-alikes, and nothing that
     * needs quoting in logs, headers or markup.
     */
    public static final String NAME = "[A-Za-z0-9][A-Za-z0-9._@-]{0,63}";

    private static final String FINGERPRINT = "[0-9a-f]{64}";

    /** The size limit of an encoded public key. An Ed25519 key takes 44 bytes. */
    private static final int SIGNING_KEY_BYTES_MAX = 64;

    private AccountLimits() {}

    static Optional<String> whyInvalid(AccountChange change) {
        return switch (change) {
            case AccountChange.Enable _, AccountChange.EnableOpenly _, AccountChange.Disable _ ->
                    Optional.empty();
            case AccountChange.AddUser add when add.roles().size() > ROLES_PER_USER_MAX ->
                    Optional.of("a user has at most " + ROLES_PER_USER_MAX + " roles");
            case AccountChange.AddUser(String user, _, List<String> roles) ->
                    names(user).or(() -> names(roles.toArray(String[]::new)));
            case AccountChange.DeleteUser(String user) -> names(user);
            case AccountChange.SetPassword(String user, _) -> names(user);
            case AccountChange.SignOut(String user) -> names(user);
            case AccountChange.SetHome(String user, _) -> names(user);
            case AccountChange.GrantRole(String user, String role) -> names(user, role);
            case AccountChange.RevokeRole(String user, String role) -> names(user, role);
            case AccountChange.AddKey(String user, String key, _) -> names(user, key);
            case AccountChange.DeleteKey(String user, String key) -> names(user, key);
            case AccountChange.RevokeCertificate(String fingerprint) ->
                    fingerprint.matches(FINGERPRINT)
                            ? Optional.empty()
                            : Optional.of("a fingerprint has 64 lower-case hexadecimal digits");
            case AccountChange.AddRole(String role) -> names(role);
            case AccountChange.DeleteRole(String role) -> names(role);
            case AccountChange.AddGrants(String role, List<Grant> grants) ->
                    names(role).or(() -> grants(grants));
            case AccountChange.RemoveGrants(String role, List<Grant> grants) ->
                    names(role).or(() -> grants(grants));
            case AccountChange.AddSigningKey(Bytes key) ->
                    key.size() > SIGNING_KEY_BYTES_MAX
                            ? Optional.of("the public key is too long")
                            : Optional.empty();
        };
    }

    private static Optional<String> names(String... names) {
        return Stream.of(names).allMatch(name -> name.matches(NAME))
                ? Optional.empty()
                : Optional.of(
                        "the name of a user, role or API key has 1 to 64 of A-Z, a-z, 0-9, '.',"
                                + " '_', '@' and '-', and begins with a letter or a digit");
    }

    private static Optional<String> grants(List<Grant> grants) {
        if (grants.isEmpty() || grants.size() > GRANTS_PER_ROLE_MAX) {
            return Optional.of("a request names 1 to " + GRANTS_PER_ROLE_MAX + " grants");
        }
        long bytes =
                grants.stream()
                        .mapToLong(its -> (long) its.start().size() + its.endOrEmpty().size())
                        .sum();
        if (bytes > AccountEditor.BYTES_MAX)
            return Optional.of("the keys of the grants are too long");
        return grants.stream().flatMap(grant -> grant(grant).stream()).findFirst();
    }

    private static Optional<String> grant(Grant grant) {
        if (!grant.right().isOfKeys() && !grant.equals(Grant.of(grant.right()))) {
            return Optional.of("only the rights read, write and lock name keys or a keyspace");
        }
        if (!grant.endOrEmpty().isEmpty() && grant.start().compareTo(grant.endOrEmpty()) >= 0) {
            return Optional.of("the range is empty, because its end is not after its start");
        }
        // The exclusive end may exceed the key size limit by one byte, to cover the longest key.
        return grant.endOrEmpty().size() > Limits.KEY_BYTES_MAX + 1
                ? Limits.whyInvalidBound(grant.endOrEmpty())
                : Limits.whyInvalidBound(grant.start());
    }
}
