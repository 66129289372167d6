package io.matriarch.etcdapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.store.AuthState;
import io.matriarch.store.Bytes;
import io.matriarch.tls.SigningKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokensTest {

    private static final AuthState AUTH = new AuthState(true, 7, Bytes.of("a key that all members have"),
            new TreeMap<>(Map.of("a user", new AuthState.User(Bytes.of("its password, hashed"), new TreeSet<>()))), new TreeMap<>());
    private static final Logins SIMPLE = new Logins(10, Duration.ofSeconds(300), Optional.empty());

    @TempDir
    private Path directory;
    private Instant now = Instant.ofEpochSecond(1_000_000);

    private Tokens member(Logins logins) {
        return Tokens.of(logins, () -> now);
    }

    private Logins signed(String secret) throws Exception {
        Path file = Files.writeString(directory.resolve(secret), secret);
        return new Logins(10, Duration.ofSeconds(300), Optional.of(SigningKey.read("HS256", Optional.empty(), Optional.of(file))));
    }

    private static void refused(Tokens tokens, String token) {
        assertEquals(Tokens.INVALID, assertThrows(CallRefused.class, () -> tokens.read(AUTH, token)).status());
    }

    @Test
    void aSimpleTokenIsGoodForAllMembersAndForAsLongAsItIsUsed() {
        Tokens first = member(SIMPLE);
        Tokens second = member(SIMPLE);
        String token = first.issue(AUTH, "a user");
        assertEquals(new Identity("a user", 7), second.read(AUTH, "Bearer " + token));
        for (int i = 0; i < 5; i++) {
            now = now.plusSeconds(200);
            assertEquals(new Identity("a user", 7), first.read(AUTH, token));
        }
        refused(second, token);
        now = now.plusSeconds(301);
        refused(first, token);
    }

    @Test
    void aWebTokenIsGoodForWhoeverHasTheKeyUntilItsEnd() throws Exception {
        String token = member(signed("secret")).issue(AUTH, "root");
        String claims = new String(Base64.getUrlDecoder().decode(token.split("\\.")[1]), StandardCharsets.UTF_8);
        assertEquals("{\"exp\":1000300,\"revision\":7,\"username\":\"root\"}", claims);
        Tokens other = member(signed("secret"));
        assertEquals(new Identity("root", 7), other.read(AUTH, token));
        refused(member(signed("another secret")), token);
        refused(other, token.replaceFirst("\\.[^.]*$", "."));
        refused(other, "{}.{}.{}");
        refused(other, "");
        now = now.plusSeconds(300);
        refused(other, token);
    }

    @Test
    @Tag(Part.LONG)
    void passwordsCostWhatIsAskedForAndAreKnownWhateverTheyCost() {
        Bytes cheap = new Passwords(new SecureRandom(), 6).hashed("secret");
        Bytes dear = new Passwords(new SecureRandom(), 11).hashed("secret");
        assertTrue(cheap.utf8().contains("$3750$"), cheap::utf8);
        assertTrue(dear.utf8().contains("$120000$"), dear::utf8);
        assertTrue(new Passwords(new SecureRandom(), 10).matches("secret", cheap));
        assertFalse(new Passwords(new SecureRandom(), 10).matches("Secret", dear));
    }

    @Test
    void browsersComeFromWhereTheyMay() {
        Visitors some = new Visitors(Set.of("http://ui:80"), Set.of("store", "::1"));
        assertTrue(some.mayCome("http://ui:80"));
        assertFalse(some.mayCome("http://other:80"));
        assertTrue(some.mayCall("store:2379") && some.mayCall("store") && some.mayCall("[::1]:2379"));
        assertFalse(some.mayCall("elsewhere:2379"));
        assertFalse(Visitors.NONE.mayCome("http://ui:80"));
    }
}
