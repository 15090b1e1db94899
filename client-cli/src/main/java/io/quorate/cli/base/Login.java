package io.quorate.cli.base;

import io.quorate.cli.output.Streams;
import io.quorate.client.Credentials;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The values of {@code --user}, {@code --password-file} and {@code --key-file} from one source: the
 * command line, the environment or kvctl's contexts file. A login holds only the user name and file
 * paths, never the password or key itself.
 */
public record Login(Optional<String> user, Optional<Path> passwordFile, Optional<Path> keyFile) {

    private static final String USER = "KVCTL_USER";
    private static final String PASSWORD_FILE = "KVCTL_PASSWORD_FILE";
    private static final String KEY_FILE = "KVCTL_KEY_FILE";

    static final Login NONE = new Login(Optional.empty(), Optional.empty(), Optional.empty());

    static Login of(Map<String, String> environment) {
        return new Login(
                variable(environment, USER),
                variable(environment, PASSWORD_FILE).map(Path::of),
                variable(environment, KEY_FILE).map(Path::of));
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    /**
     * This login as environment variables. A setting that the login lacks becomes an empty
     * variable, in order to override any value inherited from the parent process.
     */
    Map<String, String> environment() {
        return Map.of(
                USER, user.orElse(""),
                PASSWORD_FILE, passwordFile.map(Path::toString).orElse(""),
                KEY_FILE, keyFile.map(Path::toString).orElse(""));
    }

    /**
     * Completes a login from kvctl's contexts file with the password file that the environment
     * names. Both of these must hold:
     *
     * <ul>
     *   <li>This login has a user, but no password file or key file.
     *   <li>The environment names the same user, or no user.
     * </ul>
     *
     * <p>Otherwise the environment is ignored, because its credentials are probably meant for
     * another cluster.
     *
     * @param variables the login from the environment variables
     */
    Login withPasswordOf(Login variables) {
        return user.isPresent() ? over(variables) : this;
    }

    /**
     * Fills in this login's missing values from a lower-priority login. Never takes a password file
     * or key file that belongs to a different user.
     */
    Login over(Login weaker) {
        if (keyFile.isPresent()) return this;
        if (user.isEmpty()) {
            return passwordFile.isEmpty() ? weaker : new Login(weaker.user, passwordFile, keyFile);
        }
        boolean isOfAnother = weaker.user.isPresent() && !weaker.user.equals(user);
        if (isOfAnother || passwordFile.isPresent()) return this;
        return new Login(user, weaker.passwordFile, keyFile);
    }

    /**
     * Builds the credentials from the key file or password file, or prompts for the password. Empty
     * if neither a user nor a key file is given. Throws {@code IllegalArgumentException} if the
     * options or the file are invalid.
     */
    Optional<Credentials> credentials(Streams streams) {
        if (keyFile.isPresent()) {
            if (user.isPresent() || passwordFile.isPresent()) {
                throw new IllegalArgumentException("give either --user or --key-file");
            }
            SecretFiles.checkIsPrivate(keyFile.get());
            return keyFile.map(Credentials::tokenFile);
        }
        if (user.isEmpty() && passwordFile.isPresent()) {
            throw new IllegalArgumentException("--password-file needs --user");
        }
        return user.map(name -> password(name, streams));
    }

    private Credentials password(String name, Streams streams) {
        if (name.contains(":")) {
            throw new IllegalArgumentException(
                    "--user takes only a name, because others can see a command line; give the"
                            + " password with --password-file, or when kvctl asks");
        }
        if (passwordFile.isEmpty()) {
            String typed = PasswordPrompt.ask("Password for " + name, "--password-file", streams);
            return Credentials.password(name, typed);
        }
        SecretFiles.checkIsPrivate(passwordFile.get());
        return Credentials.passwordFile(name, passwordFile.get());
    }
}
