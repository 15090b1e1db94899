package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class CredentialsTest {

    @TempDir private Path directory;

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("secret"), content);
    }

    @Test
    void onlyAByteOrderMarkAndOneFinalLineEndAreNoPartOfASecret() throws IOException {
        for (String content : List.of(" pä ss ", " pä ss \n", " pä ss \r\n", "\uFEFF pä ss ")) {
            assertEquals(" pä ss ", Credentials.passwordFile("a", file(content)).login.secret());
        }
        assertEquals("a\n", Credentials.passwordFile("a", file("a\n\n")).login.secret());
        assertEquals("key", Credentials.apiKeyFile(file("key \r\n\r\n")).login.secret());
        String longest = "x".repeat(1_024);
        assertEquals(longest, Credentials.passwordFile("a", file(longest + "\r\n")).login.secret());
    }

    private static void assertRefused(Path file, String cause) {
        var wrong =
                assertThrows(IllegalArgumentException.class, () -> Credentials.apiKeyFile(file));
        assertEquals(file + cause, wrong.getMessage());
    }

    @Test
    void aBadFileIsNamedWithTheCauseAndWithoutItsContent() throws IOException {
        assertRefused(directory.resolve("none"), ": there is no such file");
        assertRefused(file("\n"), ": a secret has 1 to 1024 bytes");
        assertRefused(file("x".repeat(1_025)), ": a secret has 1 to 1024 bytes");
        assertRefused(
                file("two\nlines\n"), ": an API key is one word of printable ASCII characters");
        assertRefused(Files.write(directory.resolve("bytes"), new byte[] {-1}), " is not UTF-8");
        assertRefused(file("k\0e\0y\0"), " is not UTF-8");
    }

    @Test
    void noTextShowsASecret() {
        assertEquals("the password of a", Credentials.password("a", "hidden").toString());
        assertEquals("an API key", Credentials.apiKey("hidden").toString());
        var change = new AccountsResult(new Header(1, "n1", 1, 0, 1, Optional.empty()), List.of());
        assertFalse(new Users.NewKey(change, "hidden").toString().contains("hidden"));
    }
}
