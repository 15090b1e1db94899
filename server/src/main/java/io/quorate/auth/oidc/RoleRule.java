package io.quorate.auth.oidc;

import java.util.List;
import java.util.Map;

/**
 * Grants {@code role} to each token whose {@code claim} equals {@code value}, or is a list that
 * contains {@code value}. The scope claim is one space-separated string, and is treated as a list
 * (RFC 8693, section 4.2).
 *
 * @param claim a claim's name, or a dot-separated path to a nested claim
 * @param value the value to match; a trailing {@code *} makes it a prefix match
 */
public record RoleRule(String role, String claim, String value) {

    /** The names of the claim that lists a token's scopes: the standard one, and Entra ID's. */
    private static final List<String> SCOPE_CLAIMS = List.of("scope", "scp");

    boolean matches(Map<String, Object> claims) {
        return has(claims, claim)
                || (SCOPE_CLAIMS.contains(claim)
                        && claims.get(claim) instanceof String scopes
                        && isWanted(List.of(scopes.split(" ", -1))));
    }

    /**
     * Whether the claim at a dot-separated path has the wanted value. Tries every way to split the
     * path, because a claim's name may itself contain dots, as in {@code kubernetes.io.namespace}.
     */
    private boolean has(Map<?, ?> claims, String path) {
        if (claims.containsKey(path) && isWanted(claims.get(path))) return true;
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested
                    && has(nested, path.substring(dot + 1))) return true;
        }
        return false;
    }

    private boolean isWanted(Object found) {
        return found instanceof List<?> list
                ? list.stream().anyMatch(this::isWantedText)
                : isWantedText(found);
    }

    private boolean isWantedText(Object found) {
        return found instanceof String text
                && (value.endsWith("*")
                        ? text.startsWith(value.substring(0, value.length() - 1))
                        : text.equals(value));
    }

    @Override
    public String toString() {
        return role + ":" + claim + "=" + value;
    }
}
