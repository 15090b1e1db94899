package io.quorate.deploy.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UsersGrpc;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.util.Set;

/** People sign in to the console of a real node, and see what their rights allow. */
@EmbeddedNodes
class ConsoleSignInIT {

    private static final String MARKUP = "<img src=x onerror=document.title='owned'>";
    private static final String PASSWORD = "p&ss=w+rd %\u00e4";
    private static final String FORM_IS_SHOWN =
            "document.getElementById('sign-in').checkVisibility()";

    /** Chromium aborts its requests whenever another test changes this machine's networks. */
    private static final String RELOAD_IF_A_SCRIPT_IS_LOST =
            "!window.isLeft && performance.getEntriesByType('resource')"
                    + ".some(it => it.name.endsWith('.js') && !it.responseStatus)"
                    + " && (window.isLeft = true, location.reload(), false)";

    /** The first comes if a busy machine takes too long for the hash. */
    private static final Set<String> PASSING_FAILURES =
            Set.of("no answer in time", "Failed to fetch");

    @Test
    @Timeout(600)
    void thePageShowsWhatItsUserMaySee() throws Exception {
        Path program = RequiredTools.find("chromium", "chromium");
        Path directory = Distribution.freshDirectory("console-sign-in-browser");
        try (var cluster =
                LocalCluster.startedWithStableLeader(
                        "console-sign-in", 3, "--console-writes", "on", "--metrics-open", "on")) {
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "put", "app/" + MARKUP, "v");
            cluster.kvctl(0, "put", "other", "v");
            cluster.kvctl(0, "keyspace", "create", "neighbour", "--group", "new");
            KvdNode leader = cluster.awaitLeader();
            KvdNode follower =
                    cluster.nodes().stream()
                            .filter(node -> !node.equals(leader))
                            .findFirst()
                            .orElseThrow();
            ManagedChannel channel =
                    NettyChannelBuilder.forTarget(leader.clientAddress()).usePlaintext().build();
            try (var browser = new Chromium(program, directory, ConsolePage.url(follower))) {
                awaitLoaded(browser, text("n-up") + ".startsWith('3')");
                AuthGrpc.newBlockingV2Stub(channel)
                        .enable(EnableAuthRequest.newBuilder().setRootPassword(PASSWORD).build());
                assertAsksAgain(browser);
                browser.screenshot(directory.resolve("sign-in.png"));

                signsInWithAPassword(browser);
                browser.screenshot(directory.resolve("root.png"));
                browser.evaluate("history.replaceState(null, '', '/console')");
                browser.evaluate("document.getElementById('sign-out').click()");
                assertAsksAgain(browser);

                Channel root = asRoot(channel);
                signsInWithAnApiKey(browser, addApp(root));
                browser.screenshot(directory.resolve("app.png"));
                UsersGrpc.newBlockingV2Stub(root)
                        .delete(UserRequest.newBuilder().setName("app").build());
                assertAsksAgain(browser);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void awaitLoaded(Chromium browser, String condition) {
        browser.await(condition + " || " + RELOAD_IF_A_SCRIPT_IS_LOST);
    }

    private static void assertAsksAgain(Chromium browser) {
        awaitLoaded(browser, FORM_IS_SHOWN);
        assertEquals("0", browser.evaluate("sessionStorage.length"));
        assertEquals(
                "0", browser.evaluate("document.querySelectorAll('#keys li, #page *').length"));
    }

    private static void signsInWithAPassword(Chromium browser) {
        var page = new ConsolePage(browser);
        submit(browser, MARKUP, "wrong", "");
        browser.await(text("sign-in-failure") + ".startsWith('wrong user name or password')");
        submit(browser, "root", PASSWORD, "");
        browser.await(text("n-up") + ".startsWith('3')");
        assertEquals("root", browser.evaluate(text("account-name")));
        assertEquals("qt_", browser.evaluate("Object.values(sessionStorage)[0].slice(0, 3)"));
        assertEquals("0", browser.evaluate("document.cookie.length + localStorage.length"));

        page.awaitText("#n-replicas", "6 of 6");

        page.open("#/keys/default");
        browser.reload();
        awaitLoaded(
                browser,
                text("state")
                        + " === 'healthy' && "
                        + text("found")
                        + ".startsWith('1 folder and 1 key')");
        page.click("nav", "Access");
        page.awaitPart("#users", "rootrootyes");
        page.awaitPart("#roles", "unrestricted");
        assertEquals("false", browser.evaluate(FORM_IS_SHOWN));
    }

    private static void signsInWithAnApiKey(Chromium browser, String key) {
        submit(browser, "", "", "qk_unknown");
        browser.await(text("sign-in-failure") + ".includes('not valid')");
        submit(browser, "", "", key);
        var page = new ConsolePage(browser);
        seesOnlyItsOwnKeyspace(page);
        page.click("#page", "default");
        page.click("#page", "Browse the keys of default \u2192");
        page.awaitPart("#found", "permission denied");
        page.search("keys", "app/");
        page.awaitPart("#found", "1 key");
        assertEquals("app/" + MARKUP, page.text("#keys"));
        assertEquals(0, page.count("img"));

        page.click("nav", "Access");
        page.awaitPart("#users", "permission denied");
        page.awaitPart("#roles", "permission denied");
        page.back();
        page.awaitText("#title", "Keys / default");
        page.awaitPart("#found", "1 key");

        browser.repeatWritesAfterStalls();
        page.create("forbidden", "");
        page.awaitPart("#outcome", "Not done: permission denied");
        page.create("app/allowed", "");
        page.awaitPart("#outcome", "Done at revision");
    }

    /** A user without the right to observe begins at the keyspaces. */
    private static void seesOnlyItsOwnKeyspace(ConsolePage page) {
        Chromium browser = page.browser();
        page.awaitAddress("#/keyspaces");
        page.awaitText("#keyspace-list tbody th", "default");
        assertEquals(1, page.count("#keyspace-list tbody tr"));
        assertEquals(
                "Keyspaces,Keys,Access",
                browser.evaluate("document.querySelector('nav').innerText.split(/\\s+/)"));
        assertEquals(
                "false", browser.evaluate("document.getElementById('state').checkVisibility()"));

        page.open("#/keyspaces/neighbour");
        page.awaitText("#page", "There is no keyspace neighbour that you may see.");
        page.open("#/overview");
        page.awaitText("#page", "The state of the cluster is for users with the right observe.");
        browser.evaluate(
                "import('/console/session.js').then(({request}) => request('/console/stats'))"
                        + ".then(answer => { window.statsStatus = answer.status })");
        browser.await("statsStatus === 403");
        page.open("#/keyspaces");
    }

    private static void submit(Chromium browser, String user, String password, String key) {
        do {
            browser.evaluate("document.getElementById('user').value = `" + user + "`");
            browser.evaluate("document.getElementById('password').value = `" + password + "`");
            browser.evaluate("document.getElementById('api-key').value = `" + key + "`");
            browser.evaluate("document.getElementById('sign-in').requestSubmit()");
            browser.await(text("sign-in-failure") + " !== '' || !" + FORM_IS_SHOWN);
        } while (PASSING_FAILURES.contains(browser.evaluate(text("sign-in-failure"))));
    }

    private static String text(String id) {
        return "document.getElementById('" + id + "').textContent";
    }

    private static Channel asRoot(Channel member) throws StatusException {
        var request = SignInRequest.newBuilder().setUser("root").setPassword(PASSWORD).build();
        String token = AuthGrpc.newBlockingV2Stub(member).signIn(request).getToken();
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(token));
        return ClientInterceptors.intercept(
                member, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns the API key of a user that may read and write under app/. */
    private static String addApp(Channel root) throws StatusException {
        var keys =
                RoleGrant.newBuilder()
                        .setStart(ByteString.copyFromUtf8("app/"))
                        .setEnd(ByteString.copyFromUtf8("app0"));
        var roles = RolesGrpc.newBlockingV2Stub(root);
        roles.add(RoleRequest.newBuilder().setName("app").build());
        roles.grant(
                RoleGrantRequest.newBuilder()
                        .setName("app")
                        .addGrants(keys.setRight(Right.RIGHT_READ))
                        .addGrants(keys.setRight(Right.RIGHT_WRITE))
                        .build());
        var users = UsersGrpc.newBlockingV2Stub(root);
        users.add(AddUserRequest.newBuilder().setName("app").addRoles("app").build());
        return users.createKey(ApiKeyRequest.newBuilder().setName("app").setKeyName("k").build())
                .getApiKey();
    }
}
