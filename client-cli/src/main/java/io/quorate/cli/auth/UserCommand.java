package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.KvClient;
import io.quorate.client.Users;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@Command(
        name = "user",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.Delete.class,
            UserCommand.ListAll.class,
            UserCommand.Passwd.class,
            UserCommand.SignOut.class,
            UserCommand.GrantRole.class,
            UserCommand.RevokeRole.class,
            UserCommand.SetHome.class,
            UserCommand.CreateKey.class,
            UserCommand.DeleteKey.class,
            UserRevokeCertCommand.class
        },
        description = "Manages users, their passwords and their API keys.",
        footer = {
            "",
            "A name has 1 to 64 ASCII letters, digits, '.', '_', '-' and '@'. It begins with",
            "a letter or a digit. These commands need the right root, with two exceptions:",
            "you may sign yourself out, and change your password if you sign in with it.",
            "",
            "Examples:",
            "  kvctl --user root user add alice --role readers",
            "  kvctl --user root user add app --no-password --role orders",
            "  (umask 077; kvctl --user root user create-key app first > app.key)"
        })
public final class UserCommand extends CommandGroup {

    abstract static class OfUser extends AccountsCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
        String user;
    }

    /** A command whose arguments name a user and an API key of that user. */
    abstract static class OfKey extends OfUser {
        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description = "The name of the key, unique among the user's.")
        String name;
    }

    @Command(
            name = "add",
            description = "Adds a user.",
            footer = {
                "",
                "Examples:",
                "  kvctl user add alice --role readers",
                "  kvctl user add app --no-password"
            })
    static final class Add extends OfUser {

        @Option(
                names = "--role",
                paramLabel = "ROLE,...",
                split = ",",
                hideParamSyntax = true,
                description = "The roles of the user. Default: none")
        private List<String> roles = List.of();

        @Mixin private NewPasswordOptions password;

        @Override
        protected int run(KvClient client) throws IOException {
            String secret = password.read(user, this);
            return report(client.users().add(user, secret, roles), "added user " + user);
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a user with its API keys.",
            footer = {"", "Examples:", "  kvctl user delete alice"})
    static final class Delete extends OfUser {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.users().delete(user), "deleted user " + user);
        }
    }

    @Command(
            name = "list",
            description = "Shows all users, and the revoked certificates.",
            footer = {"", "Examples:", "  kvctl user list"})
    static final class ListAll extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            Users.Details listed = client.users().details();
            Users.Listing all = listed.listing();
            Map<String, String> homes = listed.homes();
            if (wantsJson()) return printJson(json -> fields(json, listed));
            var table = new Table("USER", "ROLES", "PASSWORD", "KEYS");
            for (Users.User user : all.users()) {
                String hasPassword = user.hasPassword() ? "yes" : "no";
                table.row(user.name(), cell(user.roles()), hasPassword, cell(user.keyNames()));
            }
            table.print(streams());
            for (var home : homes.entrySet()) {
                String name =
                        home.getValue().isEmpty()
                                ? "a deleted home"
                                : "the home " + home.getValue();
                streams().line(home.getKey() + " has " + name);
            }
            for (var user : listed.keyExpiries().entrySet()) {
                for (var key : user.getValue().entrySet()) {
                    String verb = key.getValue().isAfter(Instant.now()) ? "expires" : "has expired";
                    streams()
                            .line(
                                    "the key %s of %s %s at %s"
                                            .formatted(
                                                    key.getKey(),
                                                    user.getKey(),
                                                    verb,
                                                    key.getValue()));
                }
            }
            for (String fingerprint : all.revokedCertificates()) {
                streams().line("revoked certificate " + fingerprint);
            }
            return ExitCode.DONE;
        }

        private static void fields(Json json, Users.Details listed) {
            Users.Listing all = listed.listing();
            json.header(all.header())
                    .objects("users", all.users(), user -> fields(json, user, listed));
            json.field("revoked_certificates", all.revokedCertificates());
        }

        private static void fields(Json json, Users.User user, Users.Details listed) {
            Map<String, String> homes = listed.homes();
            json.field("name", user.name()).field("roles", user.roles());
            json.field("has_password", user.hasPassword()).field("keys", user.keyNames());
            if (homes.containsKey(user.name())) json.field("home", homes.get(user.name()));
            if (!listed.keyExpiries().containsKey(user.name())) return;
            json.objects(
                    "key_expiries",
                    List.copyOf(listed.keyExpiries().get(user.name()).entrySet()),
                    key ->
                            json.field("key", key.getKey())
                                    .field("expires", key.getValue().toString()));
        }

        private static String cell(List<String> names) {
            return names.isEmpty() ? "-" : String.join(",", names);
        }
    }

    @Command(
            name = "passwd",
            description = "Changes a user's password, and ends the user's tokens and streams.",
            footer = {
                "",
                "Examples:",
                "  kvctl --user alice user passwd alice",
                "  kvctl user passwd app --no-password"
            })
    static final class Passwd extends OfUser {

        @Mixin private NewPasswordOptions password;

        @Override
        protected int run(KvClient client) throws IOException {
            String secret = password.read(user, this);
            String done = (secret.isEmpty() ? "removed" : "changed") + " the password of " + user;
            return report(client.users().setPassword(user, secret), done);
        }
    }

    @Command(
            name = "sign-out",
            description = "Ends a user's tokens and streams.",
            footer = {
                "",
                "Programs that have the password or an API key go on.",
                "",
                "Examples:",
                "  kvctl user sign-out alice"
            })
    static final class SignOut extends OfUser {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.users().signOut(user), "signed out " + user);
        }
    }

    @Command(
            name = "grant-role",
            description = "Gives a user a role.",
            footer = {"", "Examples:", "  kvctl user grant-role alice readers"})
    static final class GrantRole extends OfUser {

        @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
        private String role;

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.users().grantRole(user, role), user + " has the role " + role);
        }
    }

    @Command(
            name = "revoke-role",
            description = "Takes a role from a user.",
            footer = {"", "Examples:", "  kvctl user revoke-role anonymous unrestricted"})
    static final class RevokeRole extends OfUser {

        @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
        private String role;

        @Override
        protected int run(KvClient client) throws IOException {
            return report(
                    client.users().revokeRole(user, role),
                    user + " no longer has the role " + role);
        }
    }

    @Command(
            name = "set-home",
            description =
                    "Makes a user the owner of a keyspace, and adds the user if it is missing.",
            footer = {
                "",
                "The user may use all keys of its home, and etcd's clients see it as a whole etcd.",
                "A change ends the user's tokens and streams.",
                "",
                "Examples:",
                "  kvctl user set-home shop shop-copy",
                "  kvctl user set-home shop ''"
            })
    static final class SetHome extends OfUser {

        @Parameters(
                index = "1",
                paramLabel = "KEYSPACE",
                description = "A consensus keyspace; '' to take the home away.")
        private String keyspace;

        @Override
        protected int run(KvClient client) throws IOException {
            String done = keyspace.isEmpty() ? " has no home" : " has the home " + keyspace;
            return report(client.users().setHome(user, keyspace), user + done);
        }
    }

    @Command(
            name = "create-key",
            description = "Makes an API key for a user, and prints it.",
            footer = {
                "",
                "The cluster keeps only a hash, and cannot show the key again.",
                "",
                "Examples:",
                "  (umask 077; kvctl user create-key app first > app.key)",
                "  kvctl --key-file app.key get greeting"
            })
    static final class CreateKey extends OfKey {

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Let the key expire after this time, such as 720h. Default: never")
        private Optional<Duration> ttl;

        @Override
        protected int run(KvClient client) throws IOException {
            if (ttl.filter(duration -> duration.toMillis() < 1).isPresent())
                throw usageError("--ttl must be at least 1ms");
            Users.NewKey key =
                    ttl.isPresent()
                            ? client.users().createKey(user, name, ttl.get())
                            : client.users().createKey(user, name);
            return report(key.change(), key.secret(), json -> json.field("api_key", key.secret()));
        }
    }

    @Command(
            name = "delete-key",
            description = "Deletes an API key.",
            footer = {"", "Examples:", "  kvctl user delete-key app first"})
    static final class DeleteKey extends OfKey {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(
                    client.users().deleteKey(user, name),
                    "deleted the key " + name + " of " + user);
        }
    }
}
