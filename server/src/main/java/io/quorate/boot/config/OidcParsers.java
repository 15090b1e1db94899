package io.quorate.boot.config;

import static io.quorate.boot.config.InvalidSettingException.invalid;

import io.quorate.auth.oidc.OidcSettings;
import io.quorate.auth.oidc.RoleRule;
import io.quorate.core.command.AccountLimits;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the settings of single sign-on. */
final class OidcParsers {

    private static final Pattern RULE =
            Pattern.compile("(" + AccountLimits.NAME + "):([^=]+)=(.+)");

    private OidcParsers() {}

    static URI issuer(String text) throws InvalidSettingException {
        try {
            var url = new URI(text);
            if (OidcSettings.isSafe(url) && url.getQuery() == null && url.getFragment() == null)
                return url;
        } catch (URISyntaxException malformed) {
            throw invalid(text, "is not a URL");
        }
        throw invalid(text, "is not a URL with https and without a query");
    }

    static List<RoleRule> roles(String text) throws InvalidSettingException {
        List<RoleRule> rules = new ArrayList<>();
        for (String rule : text.split(",", -1)) {
            Matcher parts = RULE.matcher(rule.strip());
            if (!parts.matches())
                throw invalid(rule, "is not ROLE:CLAIM=VALUE, such as ops:groups=admins");
            rules.add(new RoleRule(parts.group(1), parts.group(2), parts.group(3)));
        }
        return List.copyOf(rules);
    }
}
